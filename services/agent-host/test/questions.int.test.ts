import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

test('a question after a change needs one turn, and the next round checks the kept work', async () => {
  await using gateway = await TestGateway.start(TASK, { '.whoosh.yaml': 'checks: [test ! -f fee.txt]\n' });
  const says = { outcome: 'question', summary: 'May the fee change?' };
  const asked = await playRound(gateway, [{ files: { 'fee.txt': '6\n' }, says }]);
  expect([asked, asked.prompts.length, asked.files()]).toMatchObject([
    { ...says, checks: [] },
    1,
    ['fee.txt'],
  ]);
  expect(await playRound(gateway, [':', ':'])).toMatchObject({ checks: [{ status: 'failed' }] });
});

test('the repair of an update changes only the tests that a maintainer has allowed, and no protected file', async () => {
  const [a, b, workflow] = [
    'test/__snapshots__/a.snap',
    'test/__snapshots__/b b.snap',
    '.gitea/workflows/ci.yml',
  ];
  const rules = `checks: ['cmp version ${a} && cmp version "${b}"']\n`;
  await using gateway = await TestGateway.start(TASK, {
    '.whoosh.yaml': rules,
    version: '1\n',
    [a]: '1\n',
    [b]: '1\n',
  });
  const commit = gateway.commit('renovate', { version: '2\n' });
  gateway.git('update-ref', 'refs/pull/7/head', commit);
  const upkeep = {
    source: 'failed_updates',
    run_id: randomUUID(),
    order: 'Repair it.',
    update: { number: 7, commit, notes: '' },
  };
  const playWith = (paths: string[], script: string) => {
    const request = { goal: 'change', gesture: 'label', by: null, upkeep } as const;
    gateway.task = { ...gateway.task, request, consents: [{ by: 'ada', paths }] };
    return playRound(gateway, [script], { env: { WHOOSH_AGENT_ISOLATED: 'true' } });
  };
  const asked = await playWith([a], `cp version ${a}; cp version "${b}"`);
  expect([asked.outcome, asked.prompts.length]).toEqual(['question', 1]);
  expect(asked.summary).toContain(`\n@whoosh allow "${b}"\n`);

  const done = await playWith([a, b, workflow], `mkdir -p .gitea/workflows; echo on > ${workflow}`);
  expect(done).toMatchObject({ outcome: 'done', checks: [{ status: 'passed' }] });
  expect(done.files()).not.toContain(workflow);
  expect(done.proof?.weakened).not.toEqual([]);
  expect(done.notices?.filter((notice) => notice.startsWith('`ada`'))).toEqual(
    [a, b].map((path) => `\`ada\` has allowed the change of \`${path}\`.`),
  );
});
