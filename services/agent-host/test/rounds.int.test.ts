import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { feedback, record } from './earlier-work.ts';
import { scriptedProfile, startHost } from './start-host.ts';
import { startRound } from './start-round.ts';
import { TestGateway } from './test-gateway.ts';

const PATIENT = { timeoutMs: 60_000 };
const NO_NATS = 'nats://127.0.0.1:1';
const TASK = { title: 'Add a greeting', body: 'Greet the reader.' };

test('an executor answers the points of a review on the same branch, also those that arrive meanwhile', async () => {
  await using gateway = await TestGateway.start(TASK);
  const { branch } = gateway.task;
  const first = gateway.commit(branch, { greeting: 'hi\n' });
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head: first })],
    feedback: [feedback(1, 'Write something.'), feedback(2, 'Write hello.')],
  };
  gateway.result = { round: 1, outcome: 'done', reason: null, feedback: 1 };
  const answer = (number: number) => ({
    outcome: 'done',
    summary: 'Done.',
    answers: [{ feedback: number, answer: 'fixed', text: 'It says hello.' }],
  });
  const profile = scriptedProfile([
    { files: { greeting: 'hello\n' }, says: answer(2) },
    { files: { greeting: 'hello!\n' }, says: answer(3) },
  ]);
  await using host = await startRound(gateway, { profile, round: 2 });
  await until(() => host.prompts().length === 1, PATIENT);
  gateway.task = { ...gateway.task, feedback: [...gateway.task.feedback, feedback(3, 'Add a mark.')] };
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject({ round: 2, outcome: 'done', feedback: 3 });
  expect(gateway.results[0]?.answers.map(({ feedback: number }) => number)).toEqual([2, 3]);
  expect(gateway.read(branch, 'greeting')).toBe('hello!\n');
  expect(gateway.git('merge-base', '--is-ancestor', first, branch)).toBe('');
  expect(host.prompts()[0]).toMatch(/# Later comments[^#]*Write something/);
  expect(host.prompts()[0]).not.toContain('Point 1 ');
  expect(host.prompts()[0]).toMatch(
    /Point 2 \(line comment by ada, greeting:1\):\n<feedback-\w+>\nWrite hello\./,
  );
});

test('a point without an answer is asked for once, then the pull request names it', async () => {
  await using gateway = await TestGateway.start(TASK);
  const head = gateway.commit(gateway.task.branch, { greeting: 'hi\n' });
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head })],
    feedback: [feedback(1, 'Write hello.'), feedback(2, 'Add a mark.')],
  };
  const says = { outcome: 'done', summary: 'Done.' };
  const answers = [{ feedback: 1, answer: 'fixed', text: 'It says hello.' }];
  const profile = scriptedProfile([{ files: { greeting: 'hello\n' }, says }, { says: { ...says, answers } }]);
  await using host = await startRound(gateway, { profile, round: 2 });
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject({
    outcome: 'done',
    answers,
    notices: ['The agent gave no answer to “Add a mark.” by ada.'],
  });
  expect(host.prompts()).toHaveLength(2);
  expect(host.prompts()[1]).toContain('These points have no answer yet: 1, 2.');
});

test('an agent follows the instructions of the base branch, and continues those of its own branch', async () => {
  await using gateway = await TestGateway.start(TASK, { 'AGENTS.md': 'Base.\n', greeting: 'hi\n' });
  const { branch } = gateway.task;
  const first = gateway.commit(branch, { 'AGENTS.md': 'Base.\nFirst round.\n', 'CLAUDE.md': 'Mine.\n' });
  // The merge of the base changes both versions.
  gateway.commit('main', { 'AGENTS.md': 'New.\n\nBase.\n' });
  gateway.task = { ...gateway.task, rounds: [record(1, { head: first })], feedback: [feedback(1, 'More.')] };
  const says = {
    outcome: 'done',
    summary: 'Done.',
    answers: [{ feedback: 1, answer: 'fixed', text: 'Yes.' }],
  };
  const run = [
    'cat AGENTS.md > seen; ls *.md* >> seen',
    'echo "Second round." >> AGENTS.md.proposed',
    'rm CLAUDE.md.proposed',
  ].join('\n');
  const profile = scriptedProfile([{ run, says }]);
  await using host = await startRound(gateway, { profile, round: 2 });
  await until(() => gateway.results.length > 0, PATIENT);
  expect(gateway.results[0]).toMatchObject({ outcome: 'done', notices: [] });
  expect(gateway.read(branch, 'seen')).toBe(
    'New.\n\nBase.\nAGENTS.md\nAGENTS.md.proposed\nCLAUDE.md.proposed\n',
  );
  expect(gateway.read(branch, 'AGENTS.md')).toBe('New.\n\nBase.\nFirst round.\nSecond round.\n');
  expect(gateway.read(branch, 'CLAUDE.md')).toBe('Mine.\n');
  const changed = gateway.git('diff', '--name-only', 'main', branch);
  expect(changed.split('\n')).toEqual(['AGENTS.md', 'CLAUDE.md', 'seen']);
  expect(host.prompts()[0]).toContain('- AGENTS.md.proposed\n- CLAUDE.md.proposed\n');
});

test('a reviewer reads the change, and a blocking finding requests changes', async () => {
  await using gateway = await TestGateway.start(TASK, { greeting: 'hi\n' });
  const head = gateway.commit(gateway.task.branch, { greeting: 'hello\n' });
  gateway.task = { ...gateway.task, rounds: [record(1, { head })] };
  const finding = { path: 'greeting', line: 1, blocking: true, text: 'It greets nobody.' };
  const profile = scriptedProfile([
    { files: { greeting: 'changed by the reviewer\n' }, says: 'Looks good to me.' },
    { says: { outcome: 'approved', summary: 'One defect.', findings: [finding] } },
  ]);
  await using host = await startRound(gateway, { profile, role: 'reviewer', round: 2 });
  await until(() => gateway.reviews.length > 0, PATIENT);
  expect(gateway.reviews[0]).toMatchObject({
    round: 2,
    outcome: 'changes_requested',
    head,
    findings: [finding],
  });
  expect(host.prompts()[0]).toContain('-hi\n+hello');
  expect(gateway.git('rev-parse', gateway.task.branch)).toBe(head);
});

test('the executor gets the findings of a review as points, and is asked again for one without an answer', async () => {
  await using gateway = await TestGateway.start(TASK, { greeting: 'hi\n' });
  const head = gateway.commit(gateway.task.branch, { greeting: 'hello\n' });
  const findings = ['It greets nobody.', 'It is short.'].map((text) => ({
    path: 'greeting',
    line: 1,
    blocking: true,
    text,
  }));
  gateway.task = {
    ...gateway.task,
    rounds: [record(1, { head }), record(2, { head, outcome: 'changes_requested', findings })],
  };
  const answers = [
    { feedback: 9_001, answer: 'fixed', text: 'It greets you.' },
    { feedback: 9_002, answer: 'declined', text: 'It is long enough.' },
  ];
  const done = { outcome: 'done', summary: 'Greets you.' };
  const profile = scriptedProfile([
    { files: { greeting: 'hello you\n' }, says: { ...done, answers: answers.slice(0, 1) } },
    { says: { ...done, answers: answers.slice(1) } },
  ]);
  await using host = await startRound(gateway, { profile, round: 3 });
  await until(() => gateway.results.length > 0, PATIENT);
  expect(host.prompts()[0]).toMatch(
    /Point 9001 \(review, greeting:1\):\n<feedback-\w+>\n.*blocking finding:\n\nIt greets nobody/,
  );
  expect(gateway.results[0]).toMatchObject({ outcome: 'done', feedback: 0, answers, notices: [] });
});

test('a second review shows only what the branch itself has changed since the first one', async () => {
  await using gateway = await TestGateway.start(TASK, { greeting: 'hi\n', other: '1\n' });
  const { branch } = gateway.task;
  const seen = gateway.commit(branch, { greeting: 'hello\n' });
  gateway.commit('main', { other: '2\n' });
  gateway.merge('main', branch);
  const head = gateway.commit(branch, { greeting: 'hello!\n' });
  const rounds = [
    record(1, { head: seen }),
    record(2, { head: seen, outcome: 'changes_requested' }),
    record(3, { head }),
  ];
  gateway.task = { ...gateway.task, rounds };
  const run = 'sh -c "$(grep -o "git diff [0-9a-f]* [0-9a-f]*" "$HOME/prompts/000.md")" > "$HOME/diff"';
  const profile = scriptedProfile([{ run, says: { outcome: 'approved', summary: 'Good.', findings: [] } }]);
  await using host = await startRound(gateway, { profile, role: 'reviewer', round: 4 });
  await until(() => gateway.reviews.length > 0, PATIENT);
  expect(gateway.reviews[0]).toMatchObject({ outcome: 'approved', head });
  const [prompt] = host.prompts();
  expect(prompt).toContain('-hello\n+hello!');
  expect(prompt).not.toContain('a/other');
  // The command of the prompt shows the same in the checkout.
  expect(prompt).toContain(readFileSync(join(host.folder, 'home/diff'), 'utf8').trim());
});

test('people can read what the agent said, changed and checked, although the gateway could not store it meanwhile', async () => {
  await using gateway = await TestGateway.start(TASK, { '.whoosh.yaml': 'checks: [test -e greeting]\n' });
  gateway.canStoreTranscripts = false;
  const profile = scriptedProfile([
    { files: { greeting: 'hello\n' }, says: { outcome: 'done', summary: 'I wrote a greeting.' } },
  ]);
  await using host = await startHost(gateway, { natsUrl: NO_NATS, profile });
  await until(() => gateway.results.length > 0, PATIENT);
  await until(() => gateway.requests.some((request) => request.endsWith('/transcript')), PATIENT);
  gateway.canStoreTranscripts = true;
  host.child.kill('SIGTERM');
  await host.exited;
  // An entry replaces the earlier one with its id, which the host can have sent already.
  const ended = gateway.transcript.filter(({ status }) => status !== 'running');
  const entries = [...new Map(ended.map((entry) => [entry.id, entry])).values()];
  // The rows of evidence arrive in the order in which their runs end.
  const rows = entries.splice(5).toSorted((a, b) => `${a.title}`.localeCompare(`${b.title}`));
  expect(entries).toMatchObject([
    { kind: 'message', text: expect.stringContaining('cannot make this coding agent ask') },
    { kind: 'prompt', text: expect.stringContaining('Greet the reader.') },
    { kind: 'message', text: expect.stringContaining('I wrote a greeting.') },
    { kind: 'diff', title: 'greeting +1 −0', text: expect.stringContaining('+hello') },
    { kind: 'check', title: 'test -e greeting', status: 'done' },
  ]);
  expect(rows).toMatchObject([
    { title: 'Changed lines', text: expect.stringContaining('Unknown: greeting') },
    { title: 'Checks', status: 'done' },
    { title: 'Proof' },
    { title: 'Tests removed or weakened', status: 'done' },
  ]);
});

test('an agent without ACP runs once per prompt', async () => {
  await using gateway = await TestGateway.start(TASK, {
    '.whoosh.yaml': 'checks:\n  - test ! -e first || test -e second\n',
  });
  const profile = scriptedProfile([], {
    protocol: 'command',
    command: [
      'sh',
      '-c',
      'if [ -e first ]; then cp "$0" second; else cp "$0" first; fi; echo "$1"',
      '{prompt_file}',
      JSON.stringify({ outcome: 'done', summary: 'ready' }),
    ],
  });
  await using _host = await startRound(gateway, { profile });
  await until(() => gateway.results.length > 0, PATIENT);
  const { branch } = gateway.task;
  expect(gateway.results[0]).toMatchObject({ outcome: 'done', summary: 'ready' });
  const second = gateway.read(branch, 'second');
  expect(second).toContain('Greet the reader.');
  expect(second).toContain('The check `test ! -e first || test -e second` ended with exit code 1.');
});

test('the time limit of a task counts the turns of all rounds, also without the folder of the first one', async () => {
  await using gateway = await TestGateway.start(TASK);
  const profile = scriptedProfile(
    [
      { files: { a: '1' }, hangs: true, says: '' },
      { files: { b: '2' }, says: 'Done.' },
    ],
    { limits: { turn_minutes: 10, task_minutes: 0.05 } },
  );
  const options = { natsUrl: NO_NATS, profile };
  await using first = await startHost(gateway, options);
  await until(() => gateway.results.length === 1, PATIENT);
  await first.crash();
  await using second = await startHost(gateway, { ...options, round: 2 });
  await until(() => gateway.results.length === 2, PATIENT);
  const limit = {
    outcome: 'failed',
    summary: expect.stringContaining('the limit of 0.05 minutes for one task'),
  };
  expect(gateway.results).toMatchObject([
    { ...limit, round: 1 },
    { ...limit, round: 2 },
  ]);
  expect(second.prompts()).toEqual([]);
});
