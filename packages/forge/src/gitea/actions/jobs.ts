/** Finds the job of Gitea Actions that has reported a check. */
import * as z from 'zod';
import { isForgeError } from '../../errors.ts';
import { type Check } from '../../model.ts';
import { isOfActions } from '../checks.ts';
import { Text } from '../documents.ts';
import { Entries, pagePath } from '../http/api.ts';
import { recover, emptyWhenHidden } from '../http/errors.ts';
import { type RepositoryScope } from '../scope.ts';
import { readServer } from '../server.ts';
import { type Probes, type Run } from '../search-run.ts';

/** These lists have the newest entries first, or belong to one commit. */
const PAGES_MAX = 6;
/** In Forgejo and up to Gitea 1.25, a link has the run's number and the job's position. Later it has their ids. */
const PLACE = /\/actions\/runs\/(\d+)(?:\/jobs\/(\d+))?$/;

const Place = z.string().transform(placeOf);
const RunDocument = z.object({ id: z.number(), html_url: Place, commit_sha: z.string().optional() });
const TaskDocument = z.object({ id: z.number(), status: Text, url: Place });
const JobDocument = z.object({
  id: z.number(),
  run_id: z.number(),
  name: z.string(),
  head_sha: z.string(),
  conclusion: Text,
  html_url: Place,
});
/** Forgejo's job names no commit, and has its result in `status`. */
const ForgejoJobDocument = z.object({ id: z.number(), name: z.string(), status: z.string() });
const ListedJob = z.union([JobDocument, ForgejoJobDocument]);
/** Forgejo sends all jobs of a run at once, as a bare list. */
const Page = z.union([
  z.object({ total_count: z.number(), jobs: Entries.optional(), workflow_runs: Entries.optional() }),
  Entries.transform((all) => ({ total_count: all.length, jobs: all, workflow_runs: all })),
]);

function placeOf(url: string): { run: number; job: number } {
  const [, run, job] = PLACE.exec(url) ?? [];
  return { run: Number(run), job: Number(job) };
}

/** Returns the id. Undefined also when a re-run of the job has begun. */
export async function findFailedJob(
  scope: RepositoryScope,
  commit: string,
  check: Check,
): Promise<number | undefined> {
  const place = placeOf(check.url);
  const isWanted = (job: z.infer<typeof ListedJob>, position: number): boolean =>
    check.name.includes(`/ ${job.name} (`) &&
    ('head_sha' in job
      ? job.head_sha === commit && job.html_url.run === place.run && job.html_url.job === place.job
      : position === place.job);
  const { runId, taskId } = await findRun(scope, commit, place.run);
  if (runId === undefined) return undefined;
  for await (const jobs of pages(scope, `runs/${runId}/jobs`, 'jobs', ListedJob)) {
    const job = jobs.find(isWanted);
    if (job === undefined) continue;
    if (taskId !== undefined) scope.session.jobsAhead = job.id - taskId;
    return ('conclusion' in job ? job.conclusion : job.status) === 'failure' ? job.id : undefined;
  }
  return undefined;
}

/** A status says "Waiting to run" until its job ends, so only the list of tasks shows whether a runner works. */
export async function listWaiting(scope: RepositoryScope, checks: readonly Check[]): Promise<string[]> {
  if (checks.length === 0) return [];
  const { url: page } = await scope.get();
  const pending = checks.filter((check) => check.state === 'pending' && isOfActions(page, check));
  if (pending.length === 0) return [];
  const oldest = Math.min(...pending.map(({ url }) => placeOf(url).run));
  const running = new Set<number>();
  try {
    for await (const tasks of pages(scope, 'tasks', 'workflow_runs', TaskDocument)) {
      for (const { status, url } of tasks) if (status === 'running') running.add(url.run);
      if ((tasks.at(-1)?.url.run ?? 0) < oldest) break;
    }
  } catch (error) {
    return emptyWhenHidden(error);
  }
  return pending.filter(({ url }) => !running.has(placeOf(url).run)).map(({ name }) => name);
}

/** A task begins when a runner takes a job. False also when the server does not tell. */
export async function hasNoTask(scope: RepositoryScope): Promise<boolean> {
  const list = await scope.api
    .get(await scope.path('actions/tasks?limit=1'), z.object({ total_count: z.number() }))
    .catch(recover(undefined, 'forbidden', 'not_found'));
  return list?.total_count === 0;
}

async function findRun(
  scope: RepositoryScope,
  commit: string,
  number: number,
): Promise<{ runId: number | undefined; taskId?: number | undefined }> {
  // Gitea 1.25 lists runs only for the repository's owner.
  const listed = await listAll(scope, 'runs', RunDocument, { head_sha: commit });
  if (listed !== undefined) {
    const run = listed.find(
      ({ html_url: url, commit_sha: sha = commit }) => url.run === number && sha === commit,
    );
    return { runId: run?.id };
  }
  const { product, capabilities } = await readServer(scope.api);
  if (product !== 'Gitea' || !capabilities.jobLogs) return { runId: undefined };
  // A task is one execution of a job. The first one of the run is the closest to its jobs.
  const taskId = (await listTasks(scope))?.findLast(({ url }) => url.run === number)?.id;
  const { runs, jobsAhead } = scope.session;
  const nearJob = taskId === undefined ? undefined : taskId + jobsAhead;
  const run = await runs.find(probesOf(scope), scope.id, number, nearJob);
  return { runId: run?.id, taskId };
}

function probesOf(scope: RepositoryScope): Probes {
  const find = async <T>(rest: string, schema: z.ZodType<T>) =>
    scope.api.find(await scope.path(`actions/${rest}`), schema);
  const toRun = (id: number, number: number): Run | undefined =>
    Number.isNaN(number) ? undefined : { id, number };
  return {
    async run(id) {
      const run = await find(`runs/${id}`, RunDocument);
      return run && toRun(id, run.html_url.run);
    },
    async runOfJob(id) {
      const job = await find(`jobs/${id}`, JobDocument);
      return job && toRun(job.run_id, job.html_url.run);
    },
    async isJobId(id) {
      const api = scope.api.with({ retriesMax: 0, read: () => Promise.resolve() });
      try {
        await api.send('GET', await scope.path(`actions/jobs/${id}/logs`));
      } catch (error) {
        // Gitea 1.25 answers 500 for an id that no job has, and 404 for a job without a log here.
        if (isForgeError(error, 'server_error')) return false;
        if (!isForgeError(error, 'not_found')) throw error;
      }
      return true;
    },
  };
}

function listTasks(scope: RepositoryScope): Promise<z.infer<typeof TaskDocument>[] | undefined> {
  return listAll(scope, 'tasks', TaskDocument);
}

/** Undefined when the server does not have the list, or hides it. */
function listAll<T>(
  scope: RepositoryScope,
  rest: string,
  schema: z.ZodType<T>,
  query?: Readonly<Record<string, string>>,
): Promise<T[] | undefined> {
  return Array.fromAsync(pages(scope, rest, 'workflow_runs', schema, query)).then(
    (all) => all.flat(),
    recover(undefined, 'forbidden', 'not_found'),
  );
}

async function* pages<T>(
  scope: RepositoryScope,
  rest: string,
  key: 'jobs' | 'workflow_runs',
  schema: z.ZodType<T>,
  query?: Readonly<Record<string, string>>,
): AsyncGenerator<T[]> {
  const path = await scope.path(`actions/${rest}`);
  for (let page = 1, received = 0; page <= PAGES_MAX; page++) {
    const { total_count: total, [key]: entries = [] } = await scope.api.get(
      pagePath(path, page, query),
      Page,
    );
    yield scope.api.readable(path, entries, schema);
    received += entries.length;
    if (entries.length === 0 || received >= total) return;
  }
}
