/** Comments that arrive while the agent works. agents/steering.agent.test.ts has the same with real agents. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { feedback } from './earlier-work.ts';
import { DONE, playRound, TASK } from './play-round.ts';
import { scriptedProfile } from './start-host.ts';
import { startRound } from './start-round.ts';
import { type Step } from './step.ts';
import { TestGateway } from './test-gateway.ts';

const WISH = feedback(1, 'Also mention the pelican.');
const files = { 'hello.txt': 'hello\n' };
const answering = (...numbers: number[]) => ({
  ...DONE,
  answers: numbers.map((number) => ({ feedback: number, answer: 'fixed', text: 'Done.' })),
});

/** The comment arrives after the agent has got its first prompt. */
async function playWithComment(steps: readonly Step[]) {
  await using gateway = await TestGateway.start(TASK);
  await using host = await startRound(gateway, {
    profile: scriptedProfile(steps),
  });
  const patient = { timeoutMs: 60_000, describe: () => host.log() };
  await until(() => host.prompts().length > 0, patient);
  gateway.task = { ...gateway.task, feedback: [WISH] };
  const result = await until(() => gateway.results[0], patient);
  const isShown = () =>
    gateway.transcript.some(({ kind, text }) => kind === 'prompt' && text.includes(WISH.body));
  await until(isShown, patient);
  return {
    result,
    prompts: host.prompts(),
    steered: readFileSync(join(host.folder, 'home/steered'), 'utf8'),
  };
}

test.concurrent('a comment is steered into the running turn, and its answer needs no further turn', async () => {
  const says = { ...answering(1), summary: 'It greets. Point 1 is done.' };
  const { result, prompts, steered } = await playWithComment([{ files, steering: 'accepted', says }]);
  expect(steered).toContain(WISH.body);
  expect(prompts).toHaveLength(1);
  expect(result).toMatchObject({ outcome: 'done', feedback: 1, answers: [{ feedback: 1 }] });
  expect(result.summary).toBe('It greets. Point 1 (“Also mention the pelican.”) is done.');
});

test.concurrent.each([
  ['has refused it', 'refused'],
  ['has just ended its turn', 'ended'],
  ['has accepted it without an answer', 'accepted'],
] as const)('a steered comment comes as the next prompt when the agent %s', async (_, steering) => {
  const { result, prompts } = await playWithComment([
    { files, steering, says: DONE },
    { says: answering(1) },
  ]);
  expect(prompts.map((prompt) => prompt.includes(WISH.body))).toEqual([false, true]);
  expect(result).toMatchObject({ outcome: 'done', feedback: 1, answers: [{ feedback: 1 }] });
});

test.concurrent('a comment stays unread when the turn with it fails', async () => {
  const { result } = await playWithComment([
    { files, steering: 'accepted', says: DONE },
    { fails: 'Out of memory.', says: '' },
  ]);
  expect(result).toMatchObject({ outcome: 'failed', feedback: 0 });
});

test.concurrent('the agent gets 120 comments, a long one as a file, and attachments', async () => {
  const long = `${'log\n'.repeat(10_000)}The pelican is in the middle.\n${'log\n'.repeat(10_000)}`;
  const attachments = ['a1', 'gone'].map((id) => ({ id, name: 'bird.txt', bytes: 7 }));
  const many = Array.from({ length: 119 }, (_, index) => feedback(index + 2, `Wish ${index + 2}.`));
  await using gateway = await TestGateway.start({
    ...TASK,
    feedback: [{ ...feedback(1, long), attachments }, ...many],
  });
  gateway.files.set('a1', 'a heron');
  const run = 'cp ~/attachments/point-1.md ~/attachments/a1-bird.txt .';
  const rest = many.slice(99).map(({ number }) => number);
  const result = await playRound(gateway, [run, { says: answering(...rest) }]);
  expect(result).toMatchObject({ outcome: 'done', feedback: 120 });
  expect(result.prompts.join().match(/Wish \d+/g)).toEqual(many.map(({ body }) => body.slice(0, -1)));
  expect(result.prompts[0]).toMatch(/Read the whole text in \S+\/point-1\.md[^]*\/a1-bird\.txt/);
  expect(gateway.read(gateway.task.branch, 'point-1.md')).toBe(long);
  expect(gateway.read(gateway.task.branch, 'a1-bird.txt')).toBe('a heron');
  expect(result.notices).toContainEqual(expect.stringContaining('did not get the attachment "bird.txt"'));
});
