import { describe, expect, test } from 'vitest';
import { job, translate, workflow } from '../../../testing/translate.ts';

const ofSteps = (steps: readonly string[]) => translate(workflow({ test: job(steps) }));

describe('a demand for a clean working tree', () => {
  test.each([
    [['gofmt -s -w . && git diff --exit-code']],
    [['black .', 'isort .', 'git diff --quiet']],
    [['make fmt', 'test -z "$(git status --porcelain)"']],
  ])('is one linter with the formatters before it: %j', (steps) => {
    const { plan } = ofSteps(['mkdir data', ...steps, './run-tests.sh']);
    expect(plan?.setup?.run).toBe('mkdir data');
    expect(plan?.checks.at(-1)).toMatchObject({ run: steps.join(' && '), isLinter: true });
  });

  test.each(['./generate.sh', 'make fmt assets'])(
    'leaves `%s` in the setup, because the tests can need it',
    (step) => {
      const translation = ofSteps([step, 'git diff --exit-code', './run-tests.sh']);
      expect(translation.plan?.setup?.run).toBe(step);
      expect(translation.leftOut).toMatchObject([{ text: 'git diff --exit-code', reason: 'not_needed' }]);
    },
  );
});
