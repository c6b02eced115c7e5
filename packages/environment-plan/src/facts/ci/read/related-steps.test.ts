import { describe, expect, test } from 'vitest';
import { job, translate, type Translation, workflow } from '../../../testing/translate.ts';

const runs = ({ plan }: Translation) => plan?.checks.map(({ run }) => run);
const ofSteps = (...steps: (string | object)[]) => translate(workflow({ unit: job(steps) }));

describe('steps that run at the same time', () => {
  test('each step of a parallel group runs', () => {
    const group = { parallel: [{ run: 'pytest api' }, { run: 'pytest web' }] };
    expect(runs(ofSteps('pytest core', group))).toEqual(['pytest core', 'pytest api', 'pytest web']);
  });

  test.each([[{ wait: 'api' }], [{ 'wait-all': null }], ['echo done']])(
    'tests in the background count, with the last step %j',
    (last) => {
      const translation = ofSteps({ id: 'api', run: 'pytest api', background: true }, 'pytest web', last);
      expect([runs(translation), translation.leftOut.filter(({ role }) => role)]).toEqual([
        ['pytest api', 'pytest web'],
        [],
      ]);
    },
  );

  test('a server that a later step cancels starts as one with `&` does', () => {
    const server = { id: 'server', run: 'python serve.py # The shop\n', background: true };
    const { plan } = ofSteps(server, 'sleep 2', 'pytest', { cancel: 'server' });
    expect(plan?.setup?.run).toContain('python serve.py &');
    expect(plan).toEqual(ofSteps('python serve.py &', 'sleep 2', 'pytest').plan);
  });
});

test('a step of an unknown kind is named, because it can have tests', () => {
  const { leftOut } = ofSteps('pytest', { later: [{ run: 'pytest api' }] });
  expect(leftOut).toMatchObject([{ text: 'step 2', reason: 'unreadable', role: 'lint' }]);
});

describe.each(['./', '$/'])('a path that begins with %s', (start) => {
  test('names an action of the repository', () => {
    const action = { runs: { using: 'composite', steps: [{ run: 'pytest api', shell: 'sh' }] } };
    const files = { ...workflow({ unit: job([{ uses: `${start}ci/api` }]) }), 'ci/api/action.yml': action };
    expect(runs(translate(files))).toEqual(['pytest api']);
  });

  test('names a workflow of the repository', () => {
    const path = '.github/workflows/shared.yml';
    const shared = { on: 'workflow_call', jobs: { api: job(['pytest api']) } };
    expect(runs(translate({ ...workflow({ unit: { uses: start + path } }), [path]: shared }))).toEqual([
      'pytest api',
    ]);
  });
});

describe('a job that downloads artifacts', () => {
  const download = (name: string) => ({ uses: 'actions/download-artifact@v8', with: { pattern: name } });
  const unit = job(['tox -e py${{ matrix.v }}'], { strategy: { matrix: { v: ['3.13', '3.12'] } } });

  test('gets the steps of one real entry of the earlier matrix', () => {
    const build = job(['make dist-${{ matrix.kind }}'], { strategy: { matrix: { kind: ['wheel'] } } });
    const { plan } = translate(
      workflow({ build, unit: job([download('dist'), 'pytest'], { needs: 'build' }) }),
    );
    expect(plan?.setup?.run).toContain('make dist-wheel');
  });

  test('is left out when it joins the coverage of all entries, of which only one runs here', () => {
    const coverage = job([download('.coverage.*'), 'tox -e coverage'], { needs: 'unit' });
    const translation = translate(workflow({ unit, coverage }));
    expect(runs(translation)).toEqual(['tox -e py3.13']);
    expect(translation.leftOut).toContainEqual(
      expect.objectContaining({ text: 'job coverage', role: 'lint' }),
    );
  });

  test('waits for CI when it joins coverage, and its name says that it has tests too', () => {
    const own = job([download('coverage'), 'pytest e2e'], { needs: 'unit' });
    const { leftOut } = translate(workflow({ unit, 'e2e-coverage': own }));
    expect(leftOut).toContainEqual(expect.objectContaining({ text: 'job e2e-coverage', role: 'tests' }));
  });

  test('runs its own tests with coverage on a downloaded build', () => {
    const coverage = job([download('dist'), 'pytest --cov'], { needs: 'build' });
    expect(runs(translate(workflow({ build: job(['make dist']), coverage })))).toEqual(['pytest --cov']);
  });
});
