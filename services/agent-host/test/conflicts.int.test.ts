import { expect, test } from 'vitest';
import { feedback, record } from './earlier-work.ts';
import { playRound, TASK } from './play-round.ts';
import { BOT, TestGateway } from './test-gateway.ts';

type Files = Record<string, string | null>;
const says = { outcome: 'done', summary: 'Done.', answers: [{ feedback: 1, answer: 'fixed', text: 'Yes.' }] };

/** The base has moved while a pull request waited for its second round. */
async function diverged(before: Record<string, string>, ours: Files, theirs: Files) {
  const gateway = await TestGateway.start(TASK, before);
  const head = gateway.commit(gateway.task.branch, ours, BOT.email);
  gateway.commit('main', theirs);
  gateway.task = { ...gateway.task, rounds: [record(1, { head })], feedback: [feedback(1, 'More.')] };
  return gateway;
}

test('each kind of conflict is explained to the agent, and its decision is reported, also in the next round', async () => {
  const text = 'a long text\nthat git\nknows again\n';
  await using gateway = await diverged(
    { logo: '\0old', legacy: 'old\n', unused: 'x\n', moved: text },
    { logo: '\0agent', legacy: 'edited\n', unused: null, moved: null, ours: text, place: 'a file\n' },
    { logo: '\0ada', legacy: null, unused: 'used\n', moved: null, theirs: text, 'place/inside': '1\n' },
  );
  const round = await playRound(
    gateway,
    [{ run: 'git status --short > $HOME/s; git checkout --theirs logo; cp $HOME/s status', says }],
    { round: 2 },
  );
  for (const line of [
    '"logo": both sides changed this binary file. It has no conflict markers',
    '"legacy": main deleted it, and you changed it',
    '"unused": you deleted it, and main changed it',
    '"ours": both sides renamed a file',
    'one side has a file here, and the other a folder',
  ])
    expect(round.prompts[0]).toContain(line);
  expect(gateway.read(gateway.task.branch, 'status')).toContain('UU logo');
  const expected = [
    'Conflict in `logo`: both sides changed this binary file. The agent took the side of `main`.',
    'Conflict in `legacy`: `main` deleted it, and the agent changed it. The agent kept its own side, **which reverts the change of `main`**.',
  ];
  expect(round.notices).toEqual(expect.arrayContaining(expected));
  const next = await playRound(gateway, [{ run: 'echo 1 > more', says }], { round: 3 });
  expect(next.notices).toEqual(expect.arrayContaining(expected));
});

test('an aborted merge does not undo the base, and the other work of that turn stays', async () => {
  await using gateway = await diverged(
    { greeting: 'hi\n' },
    { greeting: 'hello\n' },
    { greeting: 'hallo\n', other: '1\n' },
  );
  const round = await playRound(gateway, [{ run: 'git reset -q --hard; echo 1 > more', says }], { round: 2 });
  expect(round.log('%p').every((parents) => !parents.includes(' '))).toBe(true);
  expect(round.files()).toEqual(['greeting', 'more']);
  expect(round.notices).toEqual(['The branch conflicts with `main` in `greeting`.']);
});

test('a merge of the agent that drops a change of the base is reported', async () => {
  await using gateway = await diverged({ greeting: 'hi\n' }, { mine: '1\n' }, { greeting: 'hallo\n' });
  const run = 'git reset -q --hard HEAD^; git merge -q -s ours -m merge origin/main';
  const round = await playRound(gateway, [{ run, says }], { round: 2 });
  expect(round.notices).toEqual([expect.stringMatching(/The merge reverts changes of `main`.*`greeting`/)]);
});

test('an agent may rebase, and protected files of the base are not its changes', async () => {
  await using gateway = await diverged({ greeting: 'hi\n' }, { mine: '1\n' }, { CODEOWNERS: '* @ada\n' });
  const round = await playRound(gateway, [{ run: 'git rebase -q origin/main', says }], { round: 2 });
  expect(round.notices).toEqual([]);
  expect(round.log('%p')).toEqual([gateway.git('rev-parse', '--short', 'main')]);
  expect(round.files()).toEqual(['mine']);
});

test('the setup runs again after a merge of the base, and what it writes is not committed', async () => {
  const rules = JSON.stringify({ setup: 'cp needs installed' });
  await using gateway = await diverged(
    { '.whoosh.yaml': rules, needs: 'a\n' },
    { mine: '1\n' },
    { needs: 'a b\n' },
  );
  const round = await playRound(
    gateway,
    [{ run: 'cp installed seen; git add -A; git commit -qm seen', says }],
    { round: 2 },
  );
  expect(gateway.read(gateway.task.branch, 'seen')).toBe('a b\n');
  expect(round.files()).toEqual(['mine', 'seen']);
});

test('a rebase that the agent leaves in the middle goes back to it', async () => {
  await using gateway = await diverged({ greeting: 'hi\n' }, { mine: '1\n' }, { other: '1\n' });
  const steps = [
    { run: 'git rebase -q --exec false origin/main || true', says },
    { run: 'git rebase --continue', says },
  ];
  const round = await playRound(gateway, steps, { round: 2 });
  expect(round.prompts[1]).toContain('rebase in progress');
  expect(round).toMatchObject({ outcome: 'done', checks: [] });
  expect(round.files()).toEqual(['mine']);
});
