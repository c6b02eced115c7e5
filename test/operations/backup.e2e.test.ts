/**
 * A disaster, rehearsed: back up while agents work, continue, lose all data of WHOOSH, restore, and continue again. Gitea survives, as it
 * does for users. Nothing may be missing or exist twice there.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type tasks } from '@whoosh/contracts';
import { findGiteaData, removeEmbeddedPostgresData, removeGiteaData, repositoryRoot } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { QUIET } from '../main-workflow/brief-and-task.ts';
import { withWarnings } from '../main-workflow/event-history.ts';
import {
  addRepository,
  collectReports,
  councilBecomes,
  merge,
  openBrief,
  openTask,
  pullRequestReady,
  REPOSITORY,
  taskOf,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { removeRun, startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';

const WHOOSH = join(repositoryRoot, 'packages', 'launcher', 'src', 'main.ts');

let directory: string;
let backup: string;
/** Holds the sample Gitea server during the restore. It stands for the user's server, which survives with its newer data. */
let survivor: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'whoosh run-'));
  backup = join(directory, 'saved', 'backup');
  survivor = `${directory}-gitea`;
});
afterAll(async () => {
  await removeGiteaData(survivor);
  await removeRun(directory);
});

const env = { ...QUIET, ...WITHOUT_REVIEWER, DEV_AGENTS: '1', DEV_PULSES: '1' };
const start = () => startWhoosh({ inOneProcess: true, env, directory });

/** As `make backup` and `make restore`. */
async function run(
  command: 'backup' | 'restore',
  variables: Readonly<Record<string, string>>,
): Promise<string> {
  const options = { env: { ...process.env, DEV_DIRECTORY: directory, ...variables } };
  const { stdout } = await promisify(execFile)(process.execPath, [WHOOSH, '--checkout', command], options);
  return stdout;
}

interface Pull {
  readonly number: number;
  readonly state: string;
  readonly head: { readonly ref: string };
}

/** What people see of the work. */
async function readGitea({ gitea }: RunningWhoosh) {
  const pulls = await gitea.send<Pull[]>('GET', `/repos/${REPOSITORY}/pulls?state=all&limit=50`);
  const issues = await gitea.send<{ number: number }[]>(
    'GET',
    `/repos/${REPOSITORY}/issues?state=all&limit=50`,
  );
  const comments: Record<string, readonly string[]> = {};
  for (const { number } of [...issues, ...pulls]) {
    const all = await gitea.comments(REPOSITORY, number);
    comments[number] = all.flatMap(({ body }) => /whoosh:[^:]+:(\d+:\w+)/.exec(body)?.[1] ?? []).toSorted();
  }
  return { branches: pulls.map(({ number, head }) => `${number} ${head.ref}`).toSorted(), comments };
}

interface Before {
  readonly brief: number;
  readonly merged: number;
  readonly running: number;
  readonly newer: number;
  readonly pulls: readonly tasks.PullRequestView[];
  readonly gitea: Awaited<ReturnType<typeof readGitea>>;
  readonly windows: ReadonlySet<string>;
}

/** Saves the data while a council and two teams work. Then they finish, and one more task begins. */
async function workAndSave(): Promise<Before> {
  await using whoosh = await start();
  return await withWarnings(directory, async () => {
    const { heard } = collectReports(whoosh);
    await addRepository(whoosh);
    const merged = await openTask(whoosh, 'src/merged.ts');
    await pullRequestReady(whoosh, merged);
    const brief = await openBrief(whoosh);
    const running = await openTask(whoosh, 'src/running.ts');
    await teamBecomes(whoosh, running, ['composed', 'deployed', 'working']);
    expect(await run('backup', { TO: backup })).toContain('has the backup');
    const newer = await openTask(whoosh, 'src/newer.ts');
    const { pull_request: pull } = await pullRequestReady(whoosh, merged);
    await merge(whoosh, pull.number);
    const pulls = [
      (await pullRequestReady(whoosh, running)).pull_request,
      (await pullRequestReady(whoosh, newer)).pull_request,
    ];
    await councilBecomes(whoosh, brief, 'completed', 180_000);
    await teamBecomes(whoosh, merged, ['completed'], 60_000);
    await settled(whoosh);
    const windows = new Set(heard.map(({ window_id: window }) => window));
    return { brief, merged, running, newer, pulls, gitea: await readGitea(whoosh), windows };
  });
}

/** The plan of the council has its pull request, and all comments are posted. */
async function settled({ database }: RunningWhoosh): Promise<void> {
  const count = async (condition: string) =>
    (await database.query(`select from issue_comments where ${condition}`)).rowCount;
  const isSettled = async () =>
    (await count("milestone like 'need_plan_review_%'")) === 1 &&
    (await count('posted_sha256 is distinct from body_sha256')) === 0;
  await until(isSettled, { timeoutMs: 60_000, describe: 'all comments are posted' });
}

/** Everything but Gitea and the secrets. */
async function loseData(): Promise<void> {
  await removeEmbeddedPostgresData(join(directory, 'postgres'));
  for (const name of ['nats', 'pulse', 'agents'])
    await rm(join(directory, name), { recursive: true, force: true });
}

test('after a restore, the work continues, and Gitea has nothing twice', async () => {
  const before = await workAndSave();
  await loseData();
  const giteaData = findGiteaData(join(directory, 'gitea'))!.directory;
  await rename(giteaData, survivor);
  // The trial must not use the servers that the environment names.
  const elsewhere = { STACK: 'whoosh', WHOOSH_DATABASE_HOST: 'elsewhere', NATS_URL: 'elsewhere' };
  expect(await run('restore', { FROM: backup, TRIAL: 'yes', ...elsewhere })).toContain(
    'can be restored: repositories 1, tasks',
  );
  await expect(run('restore', { FROM: backup, TRIAL: 'ture' })).rejects.toThrow(
    'TRIAL: must be true or false',
  );
  expect(await run('restore', { FROM: backup })).toContain('is restored');
  await expect(run('restore', { FROM: backup })).rejects.toThrow('FORCE=true');
  await rm(giteaData, { recursive: true });
  await expect(start()).rejects.toThrow('make reset');
  await rm(giteaData, { recursive: true });
  await rename(survivor, giteaData);

  await using whoosh = await start();
  await withWarnings(directory, async () => {
    const { heard } = collectReports(whoosh);
    await councilBecomes(whoosh, before.brief, 'completed', 180_000);
    await teamBecomes(whoosh, before.merged, ['completed'], 60_000);
    for (const [at, number] of [before.running, before.newer].entries()) {
      const { pull_request: pull } = await pullRequestReady(whoosh, number);
      expect(pull.number).toBe(before.pulls[at]?.number);
      await merge(whoosh, pull.number);
      await teamBecomes(whoosh, number, ['completed'], 60_000);
      expect((await taskOf(whoosh, number))?.status).toBe('completed');
    }
    await settled(whoosh);
    const after = await readGitea(whoosh);
    expect(after.branches).toEqual(before.gitea.branches);
    for (const [number, comments] of Object.entries(after.comments))
      expect([...new Set(comments)], `comments on #${number}`).toEqual(comments);
    // A new beat, and so new windows: no report is counted twice.
    expect(heard.length).toBeGreaterThan(0);
    expect(heard.filter(({ window_id: window }) => before.windows.has(window))).toEqual([]);
  });
}, 900_000);

test('an interrupted or failed backup leaves no folder', async () => {
  const parent = join(directory, 'saved');
  await expect(run('backup', { TO: backup })).rejects.toThrow('exists already');
  expect(await readdir(parent)).toEqual(['backup']);
});
