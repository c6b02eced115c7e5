import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { DONE, playRound, TASK } from './play-round.ts';
import { record } from './earlier-work.ts';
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
  expect(done.proof?.weakened_files).toEqual([a, b]);
  expect(done.notices?.join()).toContain(`No comment lets an agent change \`${workflow}\``);
});

test('a task needs consent only for the files that lose a test, its question offers the line, and a later loss is named again', async () => {
  const inline = (name: string) =>
    `require('node:test')('${name}', () => require('assert').ok('${name}'.length));\n`;
  const [a, b, c] = ['test/a.test.js', 'test/b.test.js', 'test/c.test.js'];
  await using gateway = await TestGateway.start(TASK, {
    [a]: inline('adds') + inline('rounds'),
    [b]: inline('pays'),
    [c]: inline('ships'),
  });
  gateway.task = { ...gateway.task, takes_allow: true };
  const says = { outcome: 'question', summary: 'May they go?', allow: [`./${c}`, '.whoosh.yaml'] };
  const files = { [a]: inline('adds'), [b]: `${inline('pays')}const later = 1;\n` };
  const asked = await playRound(gateway, [{ files, says }]);
  expect([asked.allow, asked.prompts.length]).toEqual([[c, a], 1]);
  expect(asked.notices?.join()).toContain('No comment lets an agent change `.whoosh.yaml`');
  expect(asked.summary).toContain(`\n@whoosh allow ${c} ${a}\n`);
  expect(asked.summary).toContain(`The test "rounds" in ${a} was removed.`);

  gateway.task = { ...gateway.task, consents: [{ by: 'ada', paths: [a] }] };
  const done = await playRound(gateway, [`rm ${c}`]);
  expect(done).toMatchObject({ outcome: 'done', proof: { weakened_files: [a, c] } });
  expect(done.prompts[0]).toContain('The maintainer ada allows you');

  gateway.task = { ...gateway.task, rounds: [record(1, { head: done.head, proof: done.proof })] };
  const grown = await playRound(gateway, [{ files: { [a]: inline('adds') + inline('counts') }, says: DONE }]);
  expect([grown.outcome, grown.proof?.weakened_again]).toEqual(['done', undefined]);
  const again = await playRound(gateway, [{ files: { [a]: '\n' }, says: DONE }]);
  expect(again.proof?.weakened_again).toEqual({
    files: [a],
    tests: [`The test "adds" in ${a} was removed.`],
  });
});

test('nobody is asked for a protected file, and people read what they can do instead', async () => {
  await using gateway = await TestGateway.start(TASK, { 'README.md': '# Shop\n' });
  const says = { outcome: 'question', summary: 'May I?', allow: ['.gitea/workflows/ci.yml'] };
  const insisted = await playRound(gateway, [{ says }, { says }]);
  expect(insisted).toMatchObject({
    outcome: 'failed',
    summary: expect.stringContaining('Make this change yourself'),
  });
  const summary = 'Which version does ../x or .gitea/workflows/ci.yml need, e.g. for https://example.com/a?';
  const named = await playRound(gateway, [{ says: { outcome: 'question', summary } }]);
  expect(named.notices).toEqual([expect.stringContaining('Make this change yourself')]);
  expect(await playRound(gateway, [{ says }, 'echo hi > hi.md'])).toMatchObject({ outcome: 'done' });
});
