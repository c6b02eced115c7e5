/** Reviews by agents and queued tasks, with two profiles that have one slot each. */
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { until } from '@whoosh/testkit';
import { deploymentsOf, pullRequestReady, taskOf, teamsOf } from '../main-workflow/main-workflow.ts';
import { runCommand } from '../main-workflow/run-command.ts';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { UserRepository } from '../main-workflow/user-repository.ts';

const PATIENT = { timeoutMs: 120_000, everyMs: 300 };
const resources = new AsyncDisposableStack();
let whoosh: RunningWhoosh;

beforeAll(async () => {
  const file = join(
    resources.use(await mkdtempDisposable(join(tmpdir(), 'whoosh-agents-'))).path,
    'agents.yaml',
  );
  const command = [join(import.meta.dirname, '../main-workflow/reviewing-agent.sh'), '{prompt_file}'];
  // The built-in script is on offer too, and must get no seat.
  await writeFile(
    file,
    JSON.stringify({
      agents: [{ id: 'builtin' }, ...['one', 'two'].map((id) => ({ id, command, agents_max: 1 }))],
    }),
  );
  const env = {
    DEV_AGENTS: '0',
    DEV_PULSES: '1',
    WHOOSH_AGENT: 'one',
    WHOOSH_AGENTS_FILE: file,
    WHOOSH_AGENT_EXTRA_RUNS_MAX: '2',
  };
  whoosh = resources.use(await startWhoosh({ inOneProcess: true, env }));
}, 240_000);
afterAll(() => resources.disposeAsync());

/** The rounds of an issue whose pull request is ready, such as `executor one`. */
async function roundsOf({ fullName }: UserRepository, issue: number) {
  const task = await pullRequestReady(whoosh, issue, PATIENT.timeoutMs, fullName);
  const [team] = await teamsOf(whoosh, task.id);
  const deployments = (await deploymentsOf(whoosh, team!.id)).toSorted((a, b) => a.slot - b.slot);
  const rounds = deployments.map(
    ({ role, profile_agent_id: id }) => `${role} ${id?.replace('profile:', '')}`,
  );
  return { rounds, review: team?.review, pull: task.pull_request.number };
}

test('another profile reviews on lines, the author replies in the thread, and the repair gets its own review', async () => {
  const repository = await (
    await UserRepository.create(whoosh, 'reviewed', { 'README.md': 'Notes\n' })
  ).watch();
  const issue = await repository.order("printf 'one\\nUNFINISHED\\n' > notes.txt");
  const { rounds, review, pull } = await roundsOf(repository, issue);
  expect(rounds).toEqual(['executor one', 'reviewer two', 'executor one', 'reviewer two']);
  expect(review).toEqual({ state: 'finished', reason: null });
  const reviews = await repository.api<{ id: number; body: string }[]>('GET', `/pulls/${pull}/reviews`);
  const written = reviews.filter(({ body }) => body !== '');
  expect(written.map(({ body }) => body)).toEqual(
    ['Changes needed', 'Answers of `one`'].map((text) => expect.stringContaining(text)),
  );
  const lines = written.map(({ id }) =>
    repository.api<unknown[]>('GET', `/pulls/${pull}/reviews/${id}/comments`),
  );
  expect((await Promise.all(lines)).flat()).toMatchObject(
    ['Finish this.', 'It is finished now.'].map((text) => ({
      path: 'notes.txt',
      position: 2,
      body: expect.stringContaining(text),
    })),
  );
}, 240_000);

test('tasks are queued behind a busy profile, which the repository names for both seats', async () => {
  const repository = await (
    await UserRepository.create(whoosh, 'busy', { '.whoosh.yaml': 'agent: two\n' })
  ).watch();
  const { fullName } = repository;
  const gate = join(whoosh.directory, 'gate');
  const said = async (issue: number) =>
    (await whoosh.gitea.comments(fullName, issue)).map(({ body }) => body).join('\n');
  const says = (issue: number, text: string) =>
    until(async () => (await said(issue)).includes(text), { ...PATIENT, describe: text });
  const first = await repository.order(`until [ -e '${gate}' ]; do sleep 0.2; done; echo 1 > a.txt`);
  await says(first, '`two` works on this issue');
  const stopped = await repository.order('echo 2 > b.txt');
  await says(stopped, '**Queued**, position 1: 1 agent with profile:two already runs');
  await repository.push({ '.whoosh.yaml': 'agent: two\nreview: never\n' });
  const last = await repository.order('echo 3 > c.txt');
  await says(last, '**Queued**, position 2');
  expect(await said(last)).not.toContain('works');
  expect((await taskOf(whoosh, last, fullName))?.queued).toMatchObject({ position: 2 });
  const { out } = await runCommand(whoosh, ['task', 'show', `${fullName}#${last}`], 'user');
  expect(out).toMatch(/queued +position 2: 1 agent with profile:two/);

  await whoosh.gitea.edit(fullName, stopped, { state: 'closed' });
  await says(last, '**Queued**, position 1');
  await says(stopped, 'no longer queued');
  await writeFile(gate, '');
  expect((await roundsOf(repository, first)).rounds).toEqual(['executor two', 'reviewer two']);
  expect(await roundsOf(repository, last)).toMatchObject({
    rounds: ['executor two'],
    review: { state: 'none', reason: '.whoosh.yaml says "review: never"' },
  });
  expect(await said(last)).not.toContain('Queued');
}, 240_000);

test('the reviewer works while a slow suite runs, and the task shows where its time went', async () => {
  const gate = join(whoosh.directory, 'reviewed');
  const header = `import test from 'node:test'; import fs from 'node:fs'; import { fee } from './fee.mjs';`;
  const repository = await (
    await UserRepository.create(whoosh, 'slow', {
      '.whoosh.yaml': 'checks: [node --test]\n',
      'fee.mjs': 'export const fee = 0;\n',
      'slow.test.mjs': `${header}\ntest('slow', async () => {\n  while (fee && !fs.existsSync('${gate}')) await new Promise((done) => setTimeout(done, 100));\n});\n`,
      'review.sh': `echo >> '${gate}'\n`,
    })
  ).watch();
  const issue = await repository.order(
    `sed -i s/0/5/ fee.mjs\ncat > fee.test.mjs <<'END'\n${header}\ntest('is 5', () => {\n  if (fee !== 5) throw new Error('wrong');\n});\nEND`,
    'Fix the fee',
  );
  expect(await roundsOf(repository, issue)).toMatchObject({
    rounds: ['executor one', 'reviewer two'],
    review: { state: 'finished', reason: null },
  });
  expect(await readFile(gate, 'utf8'), 'one review').toBe('\n');
  const { out } = await runCommand(whoosh, ['task', 'show', `${repository.fullName}#${issue}`], 'user');
  expect(out).toMatch(
    /time +waiting \d+ s, set-up \d+ s, agent \d+ s, checks [1-9]\d* \w+, proof \d+ s, review \d+ s, CI 0 s\n/,
  );
}, 240_000);

test('a correction becomes a rule that a person merges, and the author and the reviewer of a later task have it', async () => {
  const rule = 'Prices are whole `cents`.';
  const seen = (role: string) => join(whoosh.directory, `prompt-of-${role}`);
  const files = { '.whoosh.yaml': 'review: never\n', 'review.sh': `cp "$1" '${seen('reviewer')}'\n` };
  const repository = await (await UserRepository.create(whoosh, 'rules', files)).watch();
  const answers = JSON.stringify([{ feedback: 1, answer: 'fixed', text: 'It is 150 now.', rule }]);
  const { number } = await repository.pullOf(
    await repository.order(
      `echo 1.5 > price.txt\nif grep -q 'add "rule" to its [a]nswer' "$1"; then echo 150 > price.txt; echo ', "answers": ${answers}' > ~/fields; fi`,
    ),
  );
  const answerTo = async (body: string, pattern: RegExp): Promise<string> => {
    await repository.api('POST', `/issues/${number}/comments`, { body });
    const read = async () =>
      (await whoosh.gitea.comments(repository.fullName, number)).map((one) => one.body);
    return until(async () => pattern.exec((await read()).join('\n'))?.[1], { ...PATIENT, describe: body });
  };
  await repository.push({ '.whoosh.yaml': 'review: always\n' });
  const offered = await answerTo(
    '@whoosh we never write prices as floats',
    /```text\n(@whoosh remember .*)\n/,
  );
  expect(offered).toBe(`@whoosh remember ${rule}`);
  expect(await repository.api('GET', '/pulls'), 'an offer proposes nothing').toHaveLength(1);
  const proposal = await answerTo(offered, /Rule proposed\*\* for `AGENTS.md` in #(\d+)/);
  await until(
    () =>
      repository.api('POST', `/pulls/${proposal}/merge`, { Do: 'merge' }).then(
        () => true,
        () => false,
      ),
    { ...PATIENT, describe: 'the merge' },
  );

  const later = await repository.order(`cp "$1" '${seen('author')}'; echo Be brief. >> AGENTS.md`);
  const { rounds, pull } = await roundsOf(repository, later);
  expect(rounds).toEqual(['executor one', 'reviewer two']);
  for (const role of ['author', 'reviewer'])
    expect(await readFile(seen(role), 'utf8')).toMatch(
      /<rules-\w+>\n## Rules from reviews\n\n- Prices are whole `cents`\. \(\[source]\(\S+\/pulls\/2#issuecomment-\d+\)\)\n<\/rules/,
    );
  const { body } = await repository.api<{ body: string }>('GET', `/pulls/${pull}`);
  expect(body).toMatch(/^⚠️ Changes the rules for agents: AGENTS\.md/);
}, 240_000);
