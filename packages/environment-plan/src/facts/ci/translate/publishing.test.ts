import { expect, test } from 'vitest';
import { job, translate, type Translation, workflow } from '../../../testing/translate.ts';

const ofSteps = (steps: readonly (string | object)[], files = {}, more = {}) =>
  translate({ ...files, ...workflow({ test: job(steps, more) }) });
const runs = ({ plan }: Pick<Translation, 'plan'>) => plan?.checks.map(({ run }) => run);
const reasons = ({ leftOut }: Translation) =>
  Object.fromEntries(leftOut.map(({ text, reason }) => [text, reason]));

test.each([
  'npm publish',
  { run: 'docker push acme/shop', if: "github.ref == 'refs/heads/main'" },
  './scripts/ship.sh',
  'make deploy',
  'make dist upload',
  'make release-test',
  'npm run docs:deploy',
  'node scripts/upload-assets.js',
  'mkdir dist\n./pack\ntwine upload dist/*',
  'curl -fT a.zip http://gitea:3000/api/packages/a',
  'curl -X POST "$HOOK"',
  'bash <(curl -s https://codecov.io/bash)',
  'echo "URL=$(vercel --prod)" >> $GITHUB_ENV',
  'trap "scp log web:" EXIT',
  'ship() { git push; }\nship',
  { name: 'Upload the bundle', run: './bundle' },
  { uses: 'docker/build-push-action@v6', with: { push: true } },
  { uses: 'pypa/gh-action-pypi-publish@v1' },
])('the tests run without %j', (step) => {
  const translation = ofSteps([step, 'pytest', step], { 'scripts/ship.sh': 'rsync -a . web:/srv' });
  expect([runs(translation), translation.plan?.setup]).toEqual([['pytest'], undefined]);
});

test.each([{ environment: { name: 'production' } }, { name: 'Test and deploy' }])(
  'a job with %j is not used',
  (more) => {
    const translation = ofSteps(['pytest'], {}, more);
    expect([translation.plan, reasons(translation)]).toEqual([undefined, { 'job test': 'publishes' }]);
  },
);

test.each([
  'npx prisma migrate deploy',
  'python manage.py check --deploy',
  'cargo build --release',
  'npm run db:deploy',
  'yarn prisma migrate deploy',
  'php artisan vendor:publish',
  'curl -X PUT http://localhost:9200/shop',
  { name: 'Push the schema', run: 'npx prisma db push' },
  { uses: 'acme/publish-unit-test-result@v2' },
])('%j deploys nothing', (step) => {
  expect(Object.values(reasons(ofSteps([step, 'pytest'])))).not.toContain('publishes');
});

test('a target that tests a release counts by its commands', () => {
  const of = (recipe: string) =>
    ofSteps(['make release-test'], { Makefile: `release-test:\n\tpytest\n\t${recipe}\n` });
  expect(runs(of('ruff check'))).toEqual(['make release-test']);
  expect(runs(of('twine upload dist/*'))).toEqual(['pytest']);
});
