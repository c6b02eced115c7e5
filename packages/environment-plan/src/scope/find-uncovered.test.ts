import { expect, test } from 'vitest';
import { planOf } from '../testing/plan-of.ts';
import { findUncovered } from './find-uncovered.ts';

const npm = (more = {}) => JSON.stringify({ scripts: { test: 'jest' }, ...more });

const WEB = { 'web/package.json': npm(), 'services/tax/requirements.txt': '', 'services/tax/test_a.py': '' };
const CLIENT = { 'package.json': npm(), 'client/package.json': npm(), 'client/a.test.js': '' };
const WORKSPACE = {
  'package.json': npm({ workspaces: ['./apps/*'] }),
  'apps/a/package.json': npm(),
  'apps/a/a.test.js': '',
  'apps/b/package.json': '{}',
};
const GO = { 'go.mod': 'module m', 'x/y/go.mod': 'module y' };
const PYTHON = {
  'pyproject.toml': '[project]\nname = "a"',
  'test_a.py': '',
  'api/pyproject.toml': '',
  'api/test_b.py': '',
};

test.each<[string, string[], Record<string, string>, string?]>([
  ['web/a.js', [], WEB],
  ['services/tax/a.py', ['services/tax'], WEB],
  ['services/tax/schema.sql', ['services/tax'], WEB],
  ['services/tax/README.md', [], WEB],
  ['worker/main.rb', ['worker'], WEB],
  ['scripts/release.py', [], WEB],
  ['compose.yaml', [], WEB],
  ['app/User.php', ['app'], { 'package.json': npm(), 'composer.json': '{}' }],
  ['client/a.js', ['client'], CLIENT, '✓ the client connects'],
  ['client/a.js', [], CLIENT, 'PASS client/a.test.js'],
  ['client/a.js', [], CLIENT, '> jest && npm test --prefix ./client'],
  ['apps/a/a.js', [], WORKSPACE],
  ['apps/b/b.js', ['apps/b'], WORKSPACE],
  ['x/a.go', [], GO],
  ['x/y/a.go', ['x/y'], GO],
  ['static/app.js', [], GO],
  ['ui/app.js', ['ui'], { ...GO, 'ui/package.json': '{}' }],
  ['a.py', [], PYTHON],
  ['docs/requirements.txt', [], { ...PYTHON, 'docs/requirements.txt': '' }],
  ['docs/conf.py', [], { ...GO, 'docs/requirements.txt': '' }],
  ['tests/test_c.py', ['tests'], { ...GO, 'tests/requirements.txt': '', 'tests/test_c.py': '' }],
  ['api/b.py', [], PYTHON, 'api.test_b › test_one'],
  [
    'crates/a/src/lib.rs',
    [],
    { 'Cargo.toml': '[workspace]\nmembers = ["crates/*"]', 'crates/a/Cargo.toml': '' },
  ],
  ['lib/a.rb', [], { Makefile: 'test:\n\trake\n', Gemfile: '' }],
])('a change of %s leaves %j without a check (%#)', (path, expected, files, reported = '') => {
  // The checks of nested projects count as unable to run.
  const { projects: all, checks } = planOf(files);
  const projects = all!.filter((it) =>
    checks.some(({ name, nestedIn }) => !nestedIn && it.checks.includes(name)),
  );
  const found = findUncovered({ projects, changed: [path], paths: Object.keys(files), reported });
  expect([...found.keys()]).toEqual(expected);
});

test('declared checks cover the whole repository', () => {
  expect(planOf(WEB, 'checks: [make test]').projects).toBeUndefined();
});
