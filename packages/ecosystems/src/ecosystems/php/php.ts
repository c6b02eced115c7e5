import { textsAt } from '../common/parsed-data.ts';
import { GITHUB_SOURCES } from '../common/storage-hosts.ts';
import { setupAction } from '../common/workflow.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { FETCH_COMPOSER, PHP, phpRecogniser } from './recognise.ts';

export const php: Ecosystem = {
  name: 'PHP',
  workflow: {
    extension: '.php',
    programs: /php|composer|phpunit|pest/,
    actions: [setupAction(/\/setup-php@/, 'php', 'php-version')],
    image: { name: /^php$/, program: 'php' },
    tests: /(?:simple-)?phpunit|pest|paratest|artisan test/,
    wrapper: /php(?: -d ?\S+)*(?! -)/,
    scripts: ([program, ...words], folder) =>
      program === 'composer'
        ? words
            .flatMap((name) => textsAt(folder.json('composer.json'), 'scripts', name))
            .map((line) => line.replace(/^@(?=php )/, '').replace(/^@/, 'composer '))
        : [],
    // The scripts and the map of classes depend on the sources.
    translate: (command) =>
      /^composer (?:install|update)\b/.test(command)
        ? { install: [FETCH_COMPOSER, `${command} --no-scripts`], run: [command], installsProject: true }
        : undefined,
  },
  recogniser: phpRecogniser,
  programs: [PHP],
  source: { ending: /\.php$/ },
  files: {
    settings: ['phpstan*.neon*', 'psalm*.xml*', 'phpcs.xml*'],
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
