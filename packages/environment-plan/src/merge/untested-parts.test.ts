import { expect, test } from 'vitest';
import { job, translate, workflow } from '../testing/translate.ts';

const empty = (paths: string) => Object.fromEntries(paths.split(' ').map((path) => [path, '']));
const GO = empty('go.mod main.go one/a.go one/a_test.go two/b.go two/b_test.go');
const PYTHON = empty(
  'requirements.txt shop/a.py test/unit/test_a.py test/unit/test_b.py test/slow/test_c.py',
);
const DJANGO = empty('requirements.txt manage.py shop/tests.py billing/tests/test_a.py');
const node = (script: string) => ({
  ...empty('src/a/a.test.js src/b/b.test.js'),
  'package.json': { scripts: { test: script } },
});

test.each([
  ['go test ./one/...', [['*', 'two/']], GO],
  ['go test ./one/... && go test ./two', [['*']], GO],
  ['go test -race ./...', [], GO],
  ['go test -race ./... -coverpkg ./one', [], GO],
  ['go test $(go list ./...)', [], GO],
  ['pytest test/unit', [], PYTHON],
  ['python -m pytest test/unit/*.py', [], PYTHON],
  ['pytest test/unit/test_a.py::test_one', ['all'], PYTHON],
  ['pytest --cov shop test', [], PYTHON],
  ['pytest --ignore test/slow', [], PYTHON],
  ['python manage.py test shop.tests', [['billing/']], DJANGO],
  ['python manage.py test shop billing', [], DJANGO],
  ['npm test -- src/a', [['src/b/']], node('jest')],
  ['npx vitest run src/b', [['src/a/']], node('vitest')],
  ['npm run test', [], node('jest src/a')],
])('beside `%s`, the guessed checks concern %j', (run, paths, files) => {
  const { plan } = translate({ ...files, ...workflow({ test: job([run]) }) });
  expect(plan?.checks.slice(run.split('&&').length).map((check) => check.paths ?? 'all')).toEqual(paths);
});

test('folders with nothing but tests are named, and get no check of their own', () => {
  const files = { ...PYTHON, ...empty('test/e2e/test_d.py test/e2e/test_e.py') };
  const { plan } = translate({ ...files, ...workflow({ test: job(['pytest test/unit/*.py']) }) });
  expect(plan?.checks).toHaveLength(1);
  expect(plan?.recognised).toContainEqual(
    expect.stringMatching(/leave out tests in `test.slow.`.* `test.e2e.`/),
  );
});
