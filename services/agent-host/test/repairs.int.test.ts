/** Which environment plan a round uses. Each run of the tests writes the stage that it sees into a file outside of its checkout. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const CI = '.gitea/workflows/ci.yml';

async function open(setup: string) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-repairs-'));
  onTestFinished(() => folder.remove());
  const log = join(folder.path, 'runs');
  const job = {
    'runs-on': 'ubuntu-latest',
    env: { STAGE: 'workflow' },
    steps: [{ run: 'sh seed.sh' }, { run: 'mkdir data' }, { run: 'make test' }],
  };
  const gateway = await TestGateway.start(TASK, {
    Makefile: `test:\n\t@echo $\${STAGE:-guess} >> ${log}\n\ttest -d data\n`,
    'seed.sh': setup.replace('LOG', log),
    [CI]: JSON.stringify({ on: ['pull_request'], jobs: { test: job } }),
  });
  onTestFinished(() => gateway[Symbol.asyncDispose]());
  return async ({ isIsolated = true, attempt = 1 } = {}) => {
    writeFileSync(log, '');
    const number = gateway.results.length;
    gateway.task = { ...gateway.task, attempt, branch: `whoosh/${number}` };
    const env = { WHOOSH_AGENT_ISOLATED: String(isIsolated), WHOOSH_AGENT_EXTRA_RUNS_MAX: '0' };
    const round = await playRound(gateway, [`ls > notes.md; echo ${number} >> notes.md`], { env });
    return {
      ...round,
      seen: gateway.git('show', `whoosh/${number}:notes.md`),
      runs: readFileSync(log, 'utf8').trim().split('\n'),
    };
  };
}

test('the steps of a workflow run at once, and never without isolation', async () => {
  const play = await open('true');
  const first = await play();
  expect(first).toMatchObject({ runs: ['workflow'], checks: [{ status: 'passed' }] });
  expect(first.recognised?.[0]).toContain(`uses the steps of \`${CI}\``);
  expect(JSON.stringify(first.prompts)).toContain('mkdir');
  const unconfined = await play({ isIsolated: false });
  expect(unconfined.runs).not.toContain('workflow');
  expect(unconfined.checks[0]?.next_step).toMatch(/whoosh repos setup .* untried/);
});

test('a setup is repaired before the agent starts, and is tried again only at a retry', async () => {
  const play = await open('echo seed >> LOG; absent-program');
  const first = await play();
  expect(first.runs).toEqual(['seed', 'seed', 'workflow', 'workflow']);
  expect(first.checks).toMatchObject([{ status: 'passed', repairs: ['without `sh seed.sh`'] }]);
  expect(first.seen).toContain('data');
  expect((await play()).runs).toEqual(['workflow']);
  expect((await play({ attempt: 2 })).runs).toEqual(['seed', 'workflow', 'workflow']);
});
