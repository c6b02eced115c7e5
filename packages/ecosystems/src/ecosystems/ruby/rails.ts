import { type Folder } from '../common/project.ts';

/** Spring would keep the application running between commands, with the variables of the first. */
export const RAILS_VARIABLES = { DISABLE_SPRING: '1' };

/** A page of the application fails without the result of these tasks. */
const ASSET_TASKS = [
  ['jsbundling-rails', 'javascript:build'],
  ['cssbundling-rails', 'css:build'],
  ['tailwindcss-rails', 'tailwindcss:build'],
] as const;
const DATABASE = 'config/database.yml';
/** Examples: `config/database.yml.example` and `config/database.ci.yml`. */
const DATABASE_TEMPLATE = /^config\/database(?:\.yml)?[._-](?:ci|example|sample|dist)(?:\.yml)?$/;

export function isRailsApplication(folder: Folder): boolean {
  return folder.has('Gemfile') && folder.has('config/application.rb') && folder.has('bin/rails');
}

export function railsSetup(folder: Folder, gems: ReadonlySet<string>): string[] {
  const template = folder.has(DATABASE)
    ? undefined
    : folder.paths.find((path) => DATABASE_TEMPLATE.test(path));
  // `db:prepare` would also load the seeds, which tests do not expect.
  const schema = folder.has('db/schema.rb', 'db/structure.sql') ? 'db:test:prepare' : 'db:migrate';
  const tasks = [
    ...(folder.has(template ?? DATABASE) ? ['db:create', schema] : []),
    ...ASSET_TASKS.flatMap(([gem, task]) => (gems.has(gem) ? task : [])),
  ];
  return [
    ...(template === undefined ? [] : [`cp ${template} ${DATABASE}`]),
    ...(tasks.length === 0 ? [] : [`RAILS_ENV=test bundle exec rails ${tasks.join(' ')}`]),
  ];
}
