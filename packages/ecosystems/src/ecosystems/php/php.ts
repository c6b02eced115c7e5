import { GITHUB_SOURCES } from '../common/storage-hosts.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

export const php: PartialEcosystem = {
  name: 'PHP',
  programs: [{ name: 'php', version: 'php --version', lineLength: 2 }],
  source: { ending: /\.php$/ },
  files: { manifests: ['composer.json'], locks: ['composer.lock'], dependencies: /composer\.json/ },
  commands: { taskRunners: ['composer'], linter: /phpstan|phpcs/, interpreter: /php/ },
  machine: { etc: ['php'] },
  output: { wrongVersion: /your php version/ },
  // Packagist has only the index. The packages are archives of their repositories.
  network: {
    registries: ['repo.packagist.org', 'packagist.org', 'getcomposer.org'],
    storage: [...GITHUB_SOURCES, 'gitlab.com', 'bitbucket.org'],
  },
};
