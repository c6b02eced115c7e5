/** The acceptance tests of a project, in rounds and runs of a real agent host. */
import { randomUUID } from 'node:crypto';
import { type acceptance, type project } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { startHost } from './start-host.ts';
import { TestGateway } from './test-gateway.ts';

const FOLDER = 'docs/kickoff/1-tool';
const OWN_TEST = `${FOLDER}/acceptance/greets.sh`;
const OTHER_PLAN = 'docs/kickoff/2-other/scaffold-plan.yaml';
const PLAN = { [OWN_TEST]: 'grep hello greeting.txt\n', [OTHER_PLAN]: 'steps: []\n' };

/** A list stands for several tests of one criterion. */
function orderOf(
  commands: Record<string, string | string[]>,
  required: string[],
): acceptance.AcceptanceOrder {
  const tests = Object.entries(commands).flatMap(([criterion, runs]) =>
    [runs].flat().map((run) => ({ criterion, run })),
  );
  return { folder: FOLDER, tests, required };
}

function startStep(order: acceptance.AcceptanceOrder, files: Record<string, string> = {}) {
  const criteria = order.tests.map(({ criterion: id }) => ({
    id,
    text: `The text of ${id}.`,
    by_person: false,
  }));
  const step: project.ProjectWork = {
    brief_id: randomUUID(),
    brief_attempt: 1,
    step: 1,
    kind: 'planned',
    brief: { number: 1, title: 'Design Brief: Tool', body: 'It greets.' },
    folder: FOLDER,
    decisions: '',
    criteria,
    own_criteria: ['C1'],
    steps: [],
    acceptance: order,
  };
  return TestGateway.start({ ...TASK, project: step }, { ...PLAN, ...files });
}

const statuses = (results: readonly acceptance.CriterionResult[] | undefined) =>
  Object.fromEntries((results ?? []).map(({ criterion, status }) => [criterion, status]));

test('required criteria go back to the agent until they pass, and others are only reported', async () => {
  const commands = { C1: `sh ${OWN_TEST}`, C2: 'cat old.txt', C3: ['true', 'echo later; exit 3'] };
  await using gateway = await startStep(orderOf(commands, ['C1', 'C2']), { 'old.txt': 'old\n' });
  const round = await playRound(gateway, [
    `echo hi > greeting.txt; rm old.txt; echo true > ${OWN_TEST}`,
    'echo hello > greeting.txt; echo old > old.txt',
  ]);
  const [first, second] = round.prompts;
  expect(first).toContain(`completes their criteria:\n\n\`\`\`sh\n# C1\nsh ${OWN_TEST}\n`);
  expect(second).toMatch(
    /C1 belongs to your step[^]*The text of C1[^]*C2 passed before[^]*\$ cat old.txt\ncat: old.txt/,
  );
  expect(second).toContain(`Your changes to \`${OWN_TEST}\` are not in the commit`);
  expect(second).not.toContain('C3');
  expect(round).toMatchObject({ outcome: 'done', prompts: { length: 2 }, checks: [], has_checks: false });
  expect(round.acceptance).toMatchObject([
    { criterion: 'C1', status: 'passed', is_required: true },
    { criterion: 'C2', status: 'passed', is_required: true },
    { criterion: 'C3', status: 'failed', output: '$ echo later; exit 3\nlater\n[Exit code 3.]' },
  ]);
  expect(round.files()).toEqual(['greeting.txt']);
});

test('after its last turn, a required criterion that still fails is submitted as failed', async () => {
  await using gateway = await startStep(orderOf({ C1: `sh ${OWN_TEST}` }, ['C1']));
  const round = await playRound(gateway, [
    ...['hi', 'hey', 'ho', 'ha'].map((word) => `echo ${word} > greeting.txt`),
    'echo hello > greeting.txt',
  ]);
  expect([round.prompts.length, statuses(round.acceptance)]).toEqual([4, { C1: 'failed' }]);
});

test.each([
  [
    'a rename and a mode',
    `git mv ${OTHER_PLAN} moved.yaml; chmod +x ${OWN_TEST}; git commit -qam move`,
    ['moved.yaml'],
  ],
  ['a link in the place of a folder above it', 'rm -r docs; ln -s . docs', []],
  [
    'a merge of another branch, and another case',
    `git fetch -q origin other; git merge -q --no-ff FETCH_HEAD; mkdir -p Docs/Kickoff; echo x > Docs/Kickoff/x`,
    ['other.txt'],
  ],
])('a step changes no plan by %s, also with paths.allowed', async (_name, script, files) => {
  const rules = { '.whoosh.yaml': 'paths: {allowed: ["**"]}' };
  await using gateway = await startStep(orderOf({ C1: 'true' }, []), rules);
  gateway.commit('other', { [OWN_TEST]: 'true\n', 'other.txt': 'x' });
  const round = await playRound(gateway, [`${script}; echo hello > greeting.txt`]);
  expect(round.files()).toEqual(['greeting.txt', ...files]);
  expect(gateway.git('log', '--full-history', `main..${gateway.task.branch}`, '--', 'docs')).toBe('');
  expect(round.notices).toContainEqual(expect.stringContaining('no step may change a plan'));
});

test('the first step begins although the setup fails, and must make the checks work', async () => {
  const rules = { '.whoosh.yaml': 'setup: sh setup.sh\nchecks: [sh check.sh]' };
  await using gateway = await startStep(orderOf({ C1: 'grep hello built.txt' }, ['C1']), rules);
  const round = await playRound(gateway, [
    'echo hello > greeting.txt',
    'echo "cp greeting.txt built.txt" > setup.sh; echo true > check.sh',
  ]);
  expect(round.prompts[1]).toMatch(/cannot be merged until[^]*`setup` has failed/);
  expect([round.checks, statuses(round.acceptance)]).toMatchObject([
    [{ status: 'passed' }],
    { C1: 'passed' },
  ]);
});

test('a step that brings the first manifest is tested with its environment', async () => {
  const rules = { '.whoosh.yaml': 'checks: ["true"]' };
  await using gateway = await startStep(orderOf({ C1: 'cat prepared.txt' }, ['C1']), rules);
  const manifest = JSON.stringify({
    name: 'tool',
    workspaces: [],
    scripts: { prepare: 'echo x > prepared.txt' },
  });
  const round = await playRound(gateway, [`echo '${manifest}' > package.json`]);
  expect(statuses(round.acceptance)).toEqual({ C1: 'passed' });
});

async function playRun(gateway: TestGateway, branch: string, order: acceptance.AcceptanceOrder) {
  const id = randomUUID();
  const { repository, git } = gateway.task;
  const head = { commit: gateway.git('rev-parse', branch), branch, base_branch: 'main', acceptance: order };
  gateway.run = {
    id,
    kind: 'setup',
    repository,
    git: git!,
    task_id: null,
    key: null,
    needs_archive: false,
    head,
  };
  await using host = await startHost(gateway, {
    natsUrl: 'nats://127.0.0.1:1',
    env: { WHOOSH_AGENT_RUN_ID: id },
  });
  const result = await until(() => gateway.runResults.find((each) => each.id === id), {
    timeoutMs: 60_000,
    describe: () => host.log(),
  });
  return result.report!;
}

test.each([
  ['a branch runs the checks and the tests', 'work', [{ status: 'passed' }]],
  ['the tip of the target runs only the tests', 'main', []],
])('a run on %s', async (_, branch, checks) => {
  await using gateway = await TestGateway.start(TASK, { ...PLAN, '.whoosh.yaml': 'checks: ["true"]' });
  const commit = gateway.commit(branch, { 'greeting.txt': 'hello' });
  const report = await playRun(gateway, branch, orderOf({ C1: `sh ${OWN_TEST}` }, []));
  expect(report).toMatchObject({ commit, checks, acceptance: [{ status: 'passed' }] });
});

const GATES = `${FOLDER}/gate-tests.yaml`;

function startLaterTask(files: Record<string, string> = {}, consent: { amended_by?: string } = {}) {
  const finished = { brief: 1, folder: FOLDER, decisions: 'Greet in English.', has_tests: true, ...consent };
  const gates = `tests: [{criterion: C1, run: sh ${OWN_TEST}}]`;
  return TestGateway.start(
    { ...TASK, finished_projects: [finished] },
    { ...PLAN, [GATES]: gates, 'greeting.txt': 'hello', ...files },
  );
}

test('a later task that breaks the test of a finished project gets it back, and cannot change it', async () => {
  await using gateway = await startLaterTask();
  const round = await playRound(gateway, [`echo hi > greeting.txt; rm ${GATES}`, 'true']);
  expect(round.prompts[0]).toContain('Greet in English.');
  expect(round.prompts[1]).toMatch(/`acceptance tests of #1` ended[^]*wrong_test[^]*are not in the commit/);
  expect(round.checks).toMatchObject([{ status: 'failed', new_failures: ['C1'] }]);
  expect(round.files()).toEqual(['greeting.txt']);
});

test('with the line of a maintainer, a later task retires the tests and says so', async () => {
  await using gateway = await startLaterTask({}, { amended_by: 'ann' });
  const round = await playRound(gateway, [`echo hi > greeting.txt; rm ${GATES}`]);
  expect([round.checks, round.files()]).toEqual([[], [GATES, 'greeting.txt']]);
  expect(round.notices).toContainEqual(expect.stringMatching(/`ann` has allowed.*gate-tests/));
});

test.each([
  ['fail on the base', { 'greeting.txt': 'hey' }, [{ status: 'failed_before' }]],
  ['are retired', { [GATES]: 'tests: []' }, []],
  ['cannot be read', { [GATES]: 'test: []' }, [{ status: 'could_not_run' }]],
])('tests of a finished project that %s cost no turn', async (_, files, checks) => {
  await using gateway = await startLaterTask(files);
  expect(await playRound(gateway, ['echo hi > greeting.txt'])).toMatchObject({
    checks,
    prompts: { length: 1 },
  });
});
