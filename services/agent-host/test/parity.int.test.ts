/** `whoosh prove`, a round and a person's pull request get the same plan, runs and rows for the same change. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunRecord } from '@whoosh/contracts/verification';
import { listRows, type RowEvidence } from '@whoosh/pull-request-text/rows';
import { quietLog, until } from '@whoosh/testkit';
import { verifyCheckout } from '@whoosh/verifier';
import { Cache, UserCheckout } from '@whoosh/workspace';
import { noSandbox } from '@whoosh/workspace/isolation';
import { git } from '@whoosh/workspace/testing';
import { expect, test } from 'vitest';
import { scriptedProfile, startHost } from './start-host.ts';
import { TestGateway } from './test-gateway.ts';

type Files = Record<string, string | null>;
const TITLE = 'Fix the fee';
const REVIEWED = { takes_candidate: true, takes_expectations: true };
const CHECK = `${JSON.stringify(process.execPath)} --test '*.test.mjs'`;
const code = (fee: number, tax = 1) => ({ 'fee.mjs': `export const fee = ${fee}, tax = ${tax};\n` });
const file = (name: string, body: string, mark = '') => ({
  [`${name}.test.mjs`]: `import test from 'node:test';\nimport assert from 'node:assert';\nimport * as shop from './fee.mjs';\ntest${mark}('${name}', () => {\n  ${body};\n});\n`,
});
const SHOP = {
  ...code(0),
  ...file('taxes', 'assert.equal(shop.tax, 1)'),
  ...file('loads', 'assert.ok(shop)'),
};
const rules = (check: string) => ({
  '.whoosh.yaml': JSON.stringify({ setup: 'touch .git/ready', checks: [check] }),
});
const RULES = rules(CHECK);
const FIX = { ...code(5), ...file('charges', 'assert.equal(shop.fee, 5)') };
const WORKFLOW = {
  Makefile: `test:\n\ttest -d data && ${CHECK}\n`,
  '.gitea/workflows/ci.yml': JSON.stringify({
    on: ['pull_request'],
    jobs: {
      test: {
        'runs-on': 'ubuntu-latest',
        steps: [{ run: 'absent-program' }, { run: 'mkdir data' }, { run: 'make test' }],
      },
    },
  }),
};

type Commands = readonly { text?: string | undefined }[];

/** The commands that have run stand for the plan. */
const planOf = (commands: Commands) =>
  new Set(commands.flatMap(({ text = '' }) => /^\$ .*/.exec(text)?.[0] ?? []));

function summary({ checks, proof }: RowEvidence, runs: readonly RunRecord[], commands: Commands) {
  // The checks begin again after a repair, and after a further turn of an agent.
  const last = runs.findLastIndex(({ reason }) => reason === 'checks');
  return {
    plan: planOf(commands),
    runs: runs
      .slice(last)
      .map(({ side, reason, checks: names, tests, preparation_ms: ms }) => [
        side,
        reason,
        names,
        tests,
        ms > 0,
      ]),
    rows: listRows({ checks, proof }).map(({ state, lines }) => ({ state, lines })),
  };
}

async function inHost(base: Record<string, string>, files: Files, author: 'agent' | 'person', planSize = 0) {
  await using gateway = await TestGateway.start({ title: TITLE, body: 'It is 5.', ...REVIEWED }, base);
  const id = randomUUID();
  if (author === 'person') {
    const commit = gateway.commit('theirs', files);
    gateway.git('update-ref', 'refs/pull/7/head', commit);
    const pull = { number: 7, is_trusted: true, proof: { title: TITLE, labels: [] } };
    const head = { commit, branch: 'theirs', base_branch: 'main', pull };
    const { repository, git: facts } = gateway.task;
    gateway.run = {
      id,
      kind: 'setup',
      repository,
      git: facts!,
      task_id: null,
      key: null,
      needs_archive: false,
      head,
    };
  }
  const step = { files, says: { outcome: 'done', title: TITLE, summary: 'Done.' } };
  await using host = await startHost(gateway, {
    natsUrl: 'nats://127.0.0.1:1',
    profile: scriptedProfile([step, step, step]),
    env: { WHOOSH_AGENT_ISOLATED: 'true', ...(author === 'person' && { WHOOSH_AGENT_RUN_ID: id }) },
  });
  const result = () => gateway.results[0] ?? gateway.runResults[0]?.report;
  // The end of the transcript can arrive after the result.
  const hasEnded = () => Boolean(result()) && planOf(gateway.transcript).size >= planSize;
  await until(hasEnded, { timeoutMs: 100_000, describe: () => host.log() });
  const runs = (host.log().match(/.*"checks ran".*/g) ?? []).map(
    (line) => (JSON.parse(line) as { record: RunRecord }).record,
  );
  return summary(result()!, runs, gateway.transcript);
}

async function proveInCheckout(base: Record<string, string>, files: Files) {
  await using gateway = await TestGateway.start({ title: TITLE, body: '' }, base);
  gateway.commit('theirs', files);
  using root = mkdtempDisposableSync(join(tmpdir(), 'whoosh-parity-'));
  const [clone, folder, { signal }, log] = [
    join(root.path, 'clone'),
    join(root.path, 'run'),
    new AbortController(),
    quietLog(),
  ];
  git(root.path, 'clone', '-qb', 'theirs', gateway.git('rev-parse', '--absolute-git-dir'), clone);
  git(clone, 'commit', '-q', '--amend', '-m', TITLE);
  mkdirSync(folder);
  const commands: { text: string }[] = [];
  const found = await verifyCheckout(await UserCheckout.open(clone, signal), {
    folder,
    signal,
    log,
    isolation: { ...noSandbox(), isConfined: true },
    cache: new Cache({ folder: join(folder, 'cache'), isShared: true, mibMax: 100, log }),
    run: randomUUID(),
    timeoutMs: 60_000,
    transcript: { add: (entry) => commands.push(entry), newId: randomUUID },
    onStart: () => undefined,
  });
  return summary(found, found.runs, commands);
}

test.each<[string, Record<string, string>, Files, string]>([
  ['a fix with a test', RULES, FIX, 'success success success'],
  ['a fix without a test', RULES, code(5), 'success failure success'],
  [
    'a test that passes anyway',
    RULES,
    { ...code(5), ...file('charges', 'assert.ok(shop.tax)') },
    'success failure success',
  ],
  ['a broken test', RULES, code(0, 2), 'failure failure success'],
  [
    'a changed expectation',
    RULES,
    { ...code(0, 2), ...file('taxes', 'assert.equal(shop.tax, 2)') },
    'success success success',
  ],
  [
    'a skipped test',
    RULES,
    { ...FIX, ...file('taxes', 'assert.equal(shop.tax, 1)', '.skip') },
    'success success failure',
  ],
  [
    'a fix on a red base',
    { ...RULES, ...file('rates', 'assert.equal(1, 2)') },
    FIX,
    'success success success',
  ],
  ['documentation', RULES, { 'README.md': '# Fees\n' }, 'success success success'],
  ['a suite that cannot start', rules(`no-such-program && ${CHECK}`), FIX, 'blocked pending success'],
  ['a fix that needs a repaired workflow', WORKFLOW, FIX, 'success success success'],
])('%s is verified in one way', async (_, more, files, states) => {
  const base = { ...SHOP, ...more };
  const local = await proveInCheckout(base, files);
  expect(local.rows.flatMap(({ state }) => (state === 'info' ? [] : state)).join(' ')).toBe(states);
  expect(local.plan.size).toBeGreaterThan(1);
  expect(await inHost(base, files, 'agent', local.plan.size)).toEqual(local);
  // A run keeps its commands out of the transcript. Its checks and preparations are in `runs`.
  expect({ ...(await inHost(base, files, 'person')), plan: local.plan }).toEqual(local);
});
