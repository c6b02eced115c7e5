import { GITHUB_SOURCES } from '../common/storage-hosts.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { phpRecogniser } from './recognise.ts';
import { PHP } from './tools.ts';
import { workflow } from './workflow.ts';

export const php: Ecosystem = {
  name: 'PHP',
  workflow,
  recogniser: phpRecogniser,
  programs: [PHP],
  source: { ending: /\.php$/ },
  files: {
    manifests: ['composer.json'],
    locks: ['composer.lock'],
    dependencies: /composer\.json/,
    collected: /Test\.php$/,
    ignored: ['.phpunit.result.cache', '.phpunit.cache/'],
  },
  commands: {
    programFolder: /vendor\/bin\//,
    taskRunners: ['composer'],
    linter: /phpstan|phpcs/,
    interpreter: /php/,
  },
  machine: { etc: ['php'], mainProgram: 'php', variables: ['COMPOSER_CAFILE'] },
  output: { wrongVersion: /your php version/ },
  // Packagist has only the index. The packages are archives of their repositories.
  network: {
    registries: ['repo.packagist.org', 'packagist.org', 'getcomposer.org'],
    storage: [...GITHUB_SOURCES, 'gitlab.com', 'bitbucket.org'],
  },
};
