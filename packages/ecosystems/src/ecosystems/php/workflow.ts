import { textsAt } from '../common/parsed-data.ts';
import { setupAction, type WorkflowFacts } from '../common/workflow.ts';
import { FETCH_COMPOSER } from './tools.ts';

export const workflow: WorkflowFacts = {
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
};
