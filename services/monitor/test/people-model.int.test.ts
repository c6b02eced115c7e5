/**
 * Plays random acts of people on pull requests that are idle, in a round and in the merge queue, and checks the invariants after each.
 * `PEOPLE_SEEDS=100` plays more seeds. The agent host is played here, and its own test with real git is `people.int.test.ts` there.
 */
import { sha256Hex } from '@whoosh/stdx';
import { crashPoints, ON_GITEA, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { ACTS, type Model, possibleActs, PREFIX, reopen, type World } from './people-model.ts';
import { type IntakeEnvironment, openIntakeEnvironment, REPO } from './running-monitor.ts';
import { rulesFile, RunningQueue } from './running-queue.ts';

const SEEDS = Array.from({ length: Number(process.env['PEOPLE_SEEDS'] ?? 3) }, (_, index) => index + 1);
const LONG = { timeout: 240_000 };

test.for(SEEDS)('no act of a person is undone, with the seed %i', LONG, (seed) => play(seed, 25));

test.for(crashPoints([1, 2], 1))(
  'no act of a person is undone in a real Gitea, with the seed %i',
  { ...LONG, ...ON_GITEA },
  (seed) => play(seed, 4),
);

async function play(seed: number, acts: number): Promise<void> {
  await using on = await openIntakeEnvironment();
  const world = await openWorld(on, seed);
  await using _monitor = await on.startMonitor();
  await world.queue.watch();
  const story: string[] = [];
  try {
    let model: Model | undefined;
    for (let turn = 0; turn < acts; turn++) {
      model ??= await openPull(world, story, seed + turn);
      // With two at once, the monitor can learn of the second one only from its last check.
      const names = Array.from({ length: world.pick([1, 1, 2]) }, () => world.pick(possibleActs(model!)));
      if (await step(world, model, story, names)) model = undefined;
    }
    if (model !== undefined) await finish(world, model, story);
  } catch (cause) {
    throw new Error(
      `After: ${story.join(', ')}. The queue: ${JSON.stringify((await world.queue.entries())[0])}`,
      { cause },
    );
  }
}

async function openWorld(on: IntakeEnvironment, seed: number): Promise<World> {
  await on.forge.createUser('kim');
  await on.admin.addCollaborator(REPO, 'kim');
  const queue = new RunningQueue(on);
  await queue.pushToBase(rulesFile('merge: approved\n'));
  await on.dev.createBranch(REPO, 'release');
  let [draws, files] = [0, 0];
  const world: World = {
    on,
    queue,
    bases: [{ name: 'main', pushed: await queue.pushToBase({ unreleased: 'text\n' }) }, { name: 'release' }],
    style: 'merge',
    gate: undefined,
    pick: (items) => items[Number.parseInt(sha256Hex(`${seed} ${draws++}`).slice(0, 8), 16) % items.length]!,
    newFile: () => ({ [`file-${++files}`]: 'text\n' }),
  };
  queue.playRun = async () => (await world.gate?.promise, {});
  return world;
}

/** It begins idle, in a round, or in the queue. */
async function openPull(world: World, story: string[], phase: number): Promise<Model> {
  const files = world.newFile();
  const pull = await world.queue.open({ files });
  const own = new Set(Object.keys(files));
  const flags = { isClosed: false, isStopped: false, isInRound: false, isAsked: false };
  const model: Model = {
    pull,
    base: world.bases[0],
    branch: pull.branch,
    own,
    submitted: own,
    verdicts: new Map(),
    ...flags,
  };
  story.push(`#${pull.number}`);
  world.gate ??= Promise.withResolvers();
  const opening = [[], ['push to the base', 'approve'], ['comment']][phase % 3]!;
  if (opening.length > 0) await step(world, model, story, opening);
  return model;
}

/** Returns whether the pull request has ended. */
async function step(world: World, model: Model, story: string[], names: readonly string[]): Promise<boolean> {
  const { on, queue } = world;
  const before = { tip: '', files: new Set<string>() };
  const readBase = async () => {
    before.tip = (await on.dev.tipOf(REPO, model.base.name))!;
    before.files = await queue.files(before.tip);
  };
  const act = async (name: string) => {
    if (model.isStopped || !possibleActs(model).includes(name)) return;
    if ((await ACTS[name]!(world, model, await queue.pull(model.pull))) !== false) story.push(name);
  };
  // An agent needs the monitor's answers, so its round ends while the monitor runs.
  const endsRound = names.includes('end the round') && model.isInRound;
  await on.whilePaused(async () => {
    for (const name of endsRound ? [] : names) await act(name);
    await readBase();
  });
  if (endsRound) await act('end the round');
  await settle(world, model);
  const { merged } = await queue.pull(model.pull);
  await (merged ? expectRightMerge(world, model, before) : expectRightPull(world, model, before));
  if (model.isStopped && !merged) await on.dev.editIssue(REPO, model.pull.number, { state: 'closed' });
  return merged || model.isStopped;
}

/** Until two reconciliations in a row have changed nothing. */
async function settle(world: World, model: Model): Promise<void> {
  const { on, queue } = world;
  const { id } = model.pull.task;
  let last = '';
  const isSettled = async () => {
    await on.sql.query('update task_attempts set due_at = $2 where task_id = $1', [
      id,
      new Date(on.clock.now()),
    ]);
    const done = `select from task_attempts where task_id = $1 and coalesce(due_at, 'infinity') > $2 and failures = 0`;
    await until(async () => (await on.sql.query(done, [id, new Date(on.clock.now())])).rowCount === 1, {
      describe: 'a reconciliation',
    });
    model.isInRound = !model.isStopped && (await queue.beginRound(model.pull));
    const { rows } = await on.sql.query<{ state: string | null; runs: number }>(
      `select (select state from merge_queue where task_id = $1), (select revision from merge_queue where task_id = $1),
         (select revision from tasks where id = $1) as task, (select count(*)::int from later_heads where task_id = $1 and checks is null) as runs`,
      [id],
    );
    const { state, runs } = rows[0]!;
    const isHeld = state === 'checking' && runs > 0 && world.gate !== undefined;
    const isBusy = !isHeld && ['waiting', 'updating', 'checking', 'merging'].includes(state ?? '');
    const [earlier, present] = [last, JSON.stringify(rows)];
    last = present;
    return !isBusy && earlier === present;
  };
  await until(isSettled, { describe: () => `a settled pull request: ${last}` });
}

type Before = { readonly tip: string; readonly files: Set<string> };
const sorted = (files: Set<string>) => [...files].toSorted();
const isSame = (a: Set<string>, b: Set<string>) => a.symmetricDifference(b).size === 0;

async function expectRightPull({ on, queue }: World, model: Model, before: Before): Promise<void> {
  const { title, body, draft, state, head, base } = await queue.pull(model.pull);
  expect({ state, base: base.ref, tip: await on.dev.tipOf(REPO, base.ref) }).toEqual({
    state: model.isClosed ? 'closed' : 'open',
    base: model.base.name,
    tip: before.tip,
  });
  if (model.title !== undefined)
    expect(PREFIX.test(model.title) ? title : title.replace(PREFIX, '')).toBe(model.title);
  if (model.body !== undefined) expect(body).toBe(model.body);
  if (model.isClosed || model.isStopped) return;

  const added = (await queue.files(head.sha)).difference(before.files);
  expect(sorted(model.own.difference(added)), 'own files that are lost').toEqual([]);
  // A person can mark anything as ready.
  if (!draft && model.title === undefined)
    expect(sorted(added), 'the files of a ready pull request').toEqual(sorted(model.own));
  const passes = async (name: string) => (await on.dev.statuses(REPO, head.sha, name)).at(-1) === 'success';
  if (await passes('whoosh/proof'))
    expect(sorted(model.own), 'the files with proof').toEqual(sorted(model.submitted));
  if (await passes('whoosh/checks')) {
    const checked = `select head from task_results where head = $1 union select commit from later_heads where commit = $1 and checks is not null`;
    expect(
      (await on.sql.query(checked, [head.sha])).rowCount === 1 || queue.checked.includes(head.sha),
      'the head was checked',
    ).toBe(true);
  }
}

async function expectRightMerge({ queue, style }: World, model: Model, before: Before): Promise<void> {
  const { isClosed, isStopped, isAsked, title = '', base, own } = model;
  const verdicts = [...model.verdicts.values()];
  const approvals = verdicts.filter(({ approves }) => approves?.base === base && isSame(approves.own, own));
  expect({
    isClosed,
    isStopped,
    isAsked,
    isMarked: PREFIX.test(title),
    hasObjection: verdicts.some(({ approves }) => !approves),
  }).toEqual({
    isClosed: false,
    isStopped: false,
    isAsked: false,
    isMarked: false,
    hasObjection: false,
  });
  expect(approvals.length).toBeGreaterThanOrEqual(Math.max(1, base.approvals ?? 0));
  expect(sorted(await queue.files(base.name)), 'the files of the base').toEqual(
    sorted(before.files.union(own)),
  );
  let merges = 0;
  for (let parents = [base.name]; parents[0] !== before.tip; merges += parents.length - 1)
    parents = await queue.parents(parents[0]!);
  expect(merges, `merge commits in the style ${style}`).toBe(
    style === 'merge' || style === 'rebase-merge' ? 1 : 0,
  );
}

/** Whatever has happened, the advice of the queue leads to a merge. */
async function finish(world: World, model: Model, story: string[]): Promise<void> {
  story.push('and to finish');
  if (model.isClosed) await reopen(world, model, await world.queue.pull(model.pull));
  const cleanUp = model.branch === model.pull.branch ? [] : ['rename the branch', 'comment'];
  if (await step(world, model, story, [...cleanUp, 'mark as ready', 'end the runs'])) return;
  for (const last of [[], ['comment'], []]) {
    while (model.isInRound) if (await step(world, model, story, ['end the round'])) return;
    await world.on.untilLater(1);
    if (await step(world, model, story, ['approve all', ...last])) return;
  }
  expect.unreachable('the pull request is merged');
}
