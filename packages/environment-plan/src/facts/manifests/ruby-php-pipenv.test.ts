import { describe, expect, test } from 'vitest';
import { type Files, planOf } from '../../testing/plan-of.ts';

const checksOf = (files: Files) => planOf(files).checks.map(({ run }) => run);
const firstTool = (files: Files) => planOf(files).tools[0]?.spec;
const FRONTEND = { 'package.json': { scripts: { build: 'vite build' }, dependencies: { vite: '7' } } };

describe('Ruby', () => {
  const [spec, unit] = [{ 'spec/a_spec.rb': '' }, { 'test/test_a.rb': '' }];

  test.each<[Files, string[]]>([
    [spec, ['rspec']],
    [unit, ['minitest']],
    [{ ...spec, Gemfile: "gem 'minitest'\n# gem 'rspec'" }, ['minitest']],
    [{ ...spec, ...unit, Rakefile: 'Rake::TestTask.new(:test) do |t|' }, ['rspec', 'rake test']],
    [{ ...unit, Rakefile: 'Rake::TestTask.new(:unit)' }, ['minitest']],
    [{ 'test/test_helper.rb': '', 'tests/fixtures/a_test.rb': '' }, []],
  ])('%j is checked with %j', (files, names) => {
    expect(planOf(files).checks.map(({ name }) => name)).toEqual(names);
  });

  test('a Gemfile without tests gets no tools and no install', () => {
    expect(planOf({ Gemfile: "gem 'jekyll'" })).toMatchObject({ tools: [], install: undefined });
  });

  test.each<[Files, string]>([
    [{ Gemfile: "ruby '3.2.9'" }, 'ruby=3.2'],
    [{ Gemfile: 'ruby "~> 3.1"' }, 'ruby=3.4'],
    [{ Gemfile: 'ruby "~> 3.1.2"' }, 'ruby=3.1'],
    [{ Gemfile: 'ruby file: ".ruby-version"', '.ruby-version': '3.3.1' }, 'ruby=3.3'],
    [{ 'a.gemspec': "s.required_ruby_version = ['>= 2.5', '< 3.3']" }, 'ruby=3.2'],
  ])('%j gets %s', (files, tool) => expect(firstTool({ ...spec, ...files })).toBe(tool));

  test('a Rails application with a package.json gets its database, its assets and its own tests', () => {
    const rails = {
      'bin/rails': '',
      'config/application.rb': '',
      'config/database.yml': '',
      'db/schema.rb': '',
    };
    const files = { ...FRONTEND, ...unit, ...rails, Gemfile: 'gem "jsbundling-rails"' };
    expect(checksOf(files)).toEqual(['bundle exec rails test']);
    expect(planOf(files).setup?.run).toMatch(
      / npm .* RAILS_ENV=test bundle exec rails db:create db:test:prepare javascript:build /,
    );
  });
});

describe('PHP', () => {
  const project = (runner: string, more = {}) => ({
    'composer.json': { 'require-dev': { [runner]: '*' }, ...more },
    'tests/CartTest.php': '',
  });

  test.each<[Files, string]>([
    [project('phpunit/phpunit'), 'vendor/bin/phpunit tests'],
    [
      { ...project('phpunit/phpunit', { config: { 'bin-dir': 'my bin' } }), 'phpunit.dist.xml': '' },
      "'my bin'/phpunit",
    ],
    [{ ...project('symfony/phpunit-bridge'), 'bin/phpunit': '', 'phpunit.xml.dist': '' }, 'php bin/phpunit'],
    [{ ...project('pestphp/pest'), 'tests/phpunit.xml': '' }, 'vendor/bin/pest -c tests/phpunit.xml'],
  ])('%j is checked with %s', (files, run) => expect(checksOf(files)).toEqual([run]));

  test.each([
    ['~7.2', '', 'php=7.4'],
    ['^7.4|^8.0', 'no range', 'php=8.5'],
    ['>=7.4', '', 'php=8.5'],
    ['^8.0', '>=8.2', 'php=8.5'],
  ])('a project for %s with a package for "%s" gets %s', (php, locked, tool) => {
    const lock = { packages: [{ require: { php: locked } }] };
    expect(firstTool({ ...project('a/b', { require: { php } }), 'composer.lock': lock })).toBe(tool);
  });

  test('a Laravel application with a package.json gets its key, its assets and its own tests', () => {
    const files = {
      ...FRONTEND,
      ...project('phpunit/phpunit'),
      artisan: '',
      '.env.example': '',
      'phpunit.xml': '',
    };
    expect(checksOf(files)).toEqual(['vendor/bin/phpunit']);
    expect(planOf(files).setup?.run).toMatch(
      /cp \.env\.example \.env && composer install .* key:generate --force && npm run build /,
    );
  });
});

describe('Pipenv', () => {
  const Pipfile = '[dev-packages]\npytest-django = "*"\n[requires]\npython_version = "3.10"';
  const files = { Pipfile, 'Pipfile.lock': '', 'manage.py': '', 'test_a.py': '' };

  test('the Pipfile gives the version and the runner, and its lock file is followed', () => {
    expect(firstTool(files)).toBe('python=3.10');
    expect(checksOf(files)).toEqual([expect.stringContaining('-m pytest')]);
    expect(planOf(files).install?.run).toContain('pipenv sync --dev');
  });

  test('a project that also has a requirements.txt is installed with pip', () => {
    expect(planOf({ ...files, 'requirements.txt': 'six' }).install?.run).not.toContain('pipenv');
  });
});
