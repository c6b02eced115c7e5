/** Plays a runner of Gitea Actions over Gitea's own protocol, so jobs, statuses and logs are real. It executes nothing. */
import { until } from '../until.ts';
import { type GiteaPerson, GiteaRefusal } from './person.ts';

const SERVICE = '/api/actions/runner.v1.RunnerService';
const ROWS_PER_REQUEST = 5_000;
const FETCH_EVERY_MS = 100;

export type JobResult = 'success' | 'failure' | 'cancelled' | 'skipped';

/** One step of the workflow file. */
export interface JobStep {
  readonly result: JobResult;
  readonly log?: readonly string[];
}

/** A job that this runner has taken. Gitea shows it as running until `end`. */
export interface TakenJob {
  /** The key below `jobs` in the workflow file. */
  readonly id: string;
  /** The name of the workflow file. */
  readonly workflow: string;
  /** Such as `push` or `pull_request`. */
  readonly event: string;
  readonly commit: string;
  /** Such as `refs/heads/main` or `refs/pull/2/head`. */
  readonly ref: string;
  /** The workflow as YAML, with only this job and one value of its matrix. */
  readonly payload: string;
  /** Adds lines that belong to no step, as the setup and the clean-up of a job do. */
  log(lines: readonly string[]): Promise<void>;
  /** Reports the next step of the workflow file. */
  step(step: JobStep): Promise<void>;
  /** @param lines the end of the log */
  end(result: JobResult, lines?: readonly string[]): Promise<void>;
}

export interface ActionsRunner {
  /** Takes the oldest waiting job, or returns undefined. */
  poll(): Promise<TakenJob | undefined>;
  /** Waits for a job. */
  take(): Promise<TakenJob>;
}

interface TaskDocument {
  readonly id: string;
  readonly workflowPayload: string;
  readonly context: Readonly<Record<'job' | 'workflow' | 'event_name' | 'sha' | 'ref', string>>;
}

type Rpc = <T>(method: string, request: object) => Promise<T>;

/**
 * Registers a runner for one repository. It gets the jobs with `runs-on: test`, unless `label` names another one.
 *
 * @param owner owns the repository, or administers the server
 */
export async function registerRunner(
  { url, owner }: { readonly url: string; readonly owner: GiteaPerson },
  repository: string,
  label = 'test',
): Promise<ActionsRunner> {
  const path = `/repos/${repository}/actions/runners/registration-token`;
  const { token } = await owner.send<{ token: string }>('POST', path);
  const { runner } = await rpcOf(url, {})<{ runner: { uuid: string; token: string } }>('Register', {
    name: label,
    token,
    labels: [label],
  });
  const rpc = rpcOf(url, { 'x-runner-uuid': runner.uuid, 'x-runner-token': runner.token });
  const poll = async () => {
    const { task } = await rpc<{ task?: TaskDocument }>('FetchTask', {});
    return task && takenJob(rpc, task);
  };
  return { poll, take: () => until(poll, { everyMs: FETCH_EVERY_MS, describe: `a job of ${repository}` }) };
}

function rpcOf(url: string, headers: Readonly<Record<string, string>>): Rpc {
  return async <T>(method: string, request: object) => {
    const response = await fetch(`${url}${SERVICE}/${method}`, {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
      body: JSON.stringify(request),
    });
    const text = await response.text();
    if (!response.ok) throw new GiteaRefusal(method, response.status, text);
    return JSON.parse(text) as T;
  };
}

function takenJob(rpc: Rpc, { id: taskId, workflowPayload, context }: TaskDocument): TakenJob {
  const steps: object[] = [];
  let written = 0;
  const log = async (lines: readonly string[], isLast = false) => {
    for (let from = 0; from < lines.length; from += ROWS_PER_REQUEST) {
      const time = new Date().toISOString();
      const rows = lines.slice(from, from + ROWS_PER_REQUEST).map((content) => ({ time, content }));
      const noMore = isLast && from + rows.length === lines.length;
      await rpc('UpdateLog', { taskId, index: written, rows, noMore });
      written += rows.length;
    }
  };
  const report = (state: object) => rpc('UpdateTask', { state: { id: taskId, steps, ...state } });
  return {
    id: context.job,
    workflow: context.workflow,
    event: context.event_name,
    commit: context.sha,
    ref: context.ref,
    payload: Buffer.from(workflowPayload, 'base64').toString(),
    log,
    async step({ result, log: lines = [] }) {
      const begin = { id: steps.length, logIndex: written, startedAt: new Date().toISOString() };
      await log(lines);
      steps.push({ ...begin, logLength: lines.length, ...ending(result) });
      await report({});
    },
    async end(result, lines = []) {
      // Gitea archives a log only when the last request has a row.
      await log(lines.length === 0 ? [''] : lines, true);
      await report(ending(result));
    },
  };
}

function ending(result: JobResult): object {
  return { result: `RESULT_${result.toUpperCase()}`, stoppedAt: new Date().toISOString() };
}
