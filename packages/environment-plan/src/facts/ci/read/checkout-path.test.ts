import { expect, test } from 'vitest';
import { job, translate, workflow } from '../../../testing/translate.ts';

const checkout = (path: string, more = {}) => ({ uses: 'actions/checkout@v5', with: { path, ...more } });
const planOf = (steps: readonly (string | object)[], more = {}, files = {}) =>
  translate({ ...files, ...workflow({ test: job(steps, more) }) }).plan;
const inFolder = (folder: string) => ({ run: 'pytest', 'working-directory': folder });

test.each([
  ['shop', inFolder('shop'), 'pytest'],
  ['./shop/', inFolder('./shop/api'), 'cd api && pytest'],
  ['shop', inFolder('${{ github.workspace }}/shop'), 'pytest'],
  ['${{ github.workspace }}/src/shop', inFolder('src/shop'), 'pytest'],
  ['shop', 'cd shop\npytest shop/tests', 'cd . && pytest shop/tests'],
  ['shop', { run: 'cd shop\npytest', 'working-directory': 'shop' }, 'cd shop && pytest'],
  ['shop', 'pytest "$GITHUB_WORKSPACE"/shop/tests', 'pytest "$GITHUB_WORKSPACE"/tests'],
  ['shop', 'cd $GITHUB_WORKSPACE/shop\ncd shop\npytest', 'cd $GITHUB_WORKSPACE && cd shop && pytest'],
  ['shop', 'true && cd shop && pytest', 'cd . && pytest'],
  ['shop', inFolder('shop-docs'), 'cd shop-docs && pytest'],
])('with a checkout in %s, the step %j runs `%s`', (path, step, run) => {
  expect(planOf([checkout(path), step])?.checks[0]?.run).toBe(run);
});

test('a folder around the repository becomes the temporary folder, also with a name that only CI knows', () => {
  const folder = '${{ env.GOPATH }}/src/github.com/${{ github.repository }}';
  const plan = planOf([checkout(folder), 'go test ./...'], {
    env: {
      GOPATH: '${{ github.workspace }}',
      DATA: `${folder}/data`.replace('env.GOPATH', 'github.workspace'),
    },
    defaults: { run: { 'working-directory': folder } },
  });
  expect(plan?.checks[0]?.run).toBe('go test ./...');
  expect(plan?.env).toMatchObject({ GOPATH: '{home}/tmp', DATA: '{checkout}/data' });
});

test('an action finds its version file', () => {
  const setup = { uses: 'actions/setup-python@v6', with: { 'python-version-file': 'shop/ci/version' } };
  const plan = planOf([checkout('shop'), setup, inFolder('shop')], {}, { 'ci/version': '3.12' });
  expect(plan?.tools[0]?.spec).toBe('python=3.12');
});

test('the tests of another repository do not become our own', () => {
  const other = checkout('plugin', { repository: 'acme/plugin' });
  expect(planOf([other, inFolder('plugin')])).toBeUndefined();
  expect(planOf([checkout('shop'), other, inFolder('plugin')])).toBeUndefined();
});

test('a database may have the name of the folder', () => {
  const server = {
    uses: 'ikalnytskyi/action-setup-postgres@v7',
    with: { username: 'shop', database: 'shop' },
  };
  const plan = planOf([checkout('shop'), server, inFolder('shop')]);
  expect(plan?.services[0]?.server).toMatchObject({ user: 'shop', database: 'shop' });
});

test('beside a clone by hand, the checkout of another branch is not the repository', () => {
  const steps = ['git clone http://gitea/acme/shop .', checkout('docs', { ref: 'pages' }), inFolder('docs')];
  expect(planOf(steps)?.checks[0]?.run).toBe('cd docs && pytest');
});
