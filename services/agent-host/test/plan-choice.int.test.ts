/** Which environment plan a round uses. Each run of the tests writes the stage that it sees into a file outside of its checkout. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const CI = '.gitea/workflows/ci.yml';
const NEEDS_WORKFLOW = 'test -d data';

async function open(check: string) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-choice-'));
  onTestFinished(() => folder.remove());
  const log = join(folder.path, 'runs');
  const job = {
    'runs-on': 'ubuntu-latest',
    env: { STAGE: 'workflow' },
    steps: [{ run: 'mkdir data' }, { run: 'make test' }],
  };
  const gateway = await TestGateway.start(TASK, {
    Makefile: `test:\n\t@echo $\${STAGE:-guess} >> ${log}\n\t${check}\n`,
    [CI]: JSON.stringify({ on: ['pull_request'], jobs: { test: job } }),
  });
  onTestFinished(() => gateway[Symbol.asyncDispose]());
  return async ({ isIsolated = true, attempt = 1 } = {}) => {
    writeFileSync(log, '');
    const number = gateway.results.length;
    gateway.task = { ...gateway.task, attempt, branch: `whoosh/${number}` };
    const env = { WHOOSH_AGENT_ISOLATED: String(isIsolated), WHOOSH_AGENT_EXTRA_RUNS_MAX: '0' };
    const round = await playRound(gateway, [`echo ${number} > notes.md`], { env });
    return { ...round, runs: readFileSync(log, 'utf8').trim().split('\n') };
  };
}

test('the workflow is chosen once, again at a retry, and never runs without isolation', async () => {
  const play = await open(NEEDS_WORKFLOW);
  const first = await play();
  expect(first).toMatchObject({ runs: ['guess', 'workflow', 'workflow'], checks: [{ status: 'passed' }] });
  expect(first.recognised?.[0]).toContain(`uses the steps of \`${CI}\``);
  expect(JSON.stringify(first.prompts)).toContain('mkdir');
  expect((await play()).runs).toEqual(['workflow']);
  expect((await play({ attempt: 2 })).runs).toEqual(first.runs);
  const unconfined = await play({ isIsolated: false });
  expect(unconfined.runs).not.toContain('workflow');
  expect(unconfined.checks[0]?.next_step).toMatch(/whoosh repos setup .* untried/);
});

test('a guess that passes stays, and the workflow does not run', async () => {
  const { runs, recognised } = await (await open('true'))();
  expect(runs).toEqual(['guess', 'guess']);
  expect(recognised?.[0]).toContain('only proposed');
});

test('a workflow that fails falls back to the guess, with a warning', async () => {
  const { runs, notices } = await (await open(`echo 1 skipped; ! ${NEEDS_WORKFLOW}`))();
  expect(runs).toEqual(['guess', 'workflow', 'guess']);
  expect(notices.join('\n')).toContain(`those of \`${CI}\` have failed`);
});
