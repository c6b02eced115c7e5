import { join } from 'node:path';
import { type work } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type AgentSession, RestError } from '@whoosh/deployed-agent';
import { killProcessesWith } from '@whoosh/lifecycle';
import { assert } from '@whoosh/stdx';
import { inSpan, type Log } from '@whoosh/lifecycle/telemetry';
import { type Isolation } from '@whoosh/verifier/isolation';
import { endAgentPrograms } from './coding-agent/environment.ts';
import { startAgent } from './coding-agent/start-agent.ts';
import { type Env } from './config.ts';
import { readAttachment, uploadScreenshot } from './git/attachments.ts';
import { openRepository } from './git/open-repository.ts';
import { trustedInstalls } from './installs/trusted-installs.ts';
import { runExecutor } from './kinds/executors.ts';
import { reviewInTurn } from './kinds/review/early-review.ts';
import { reviewRound } from './kinds/review/reviewer.ts';
import { FolderLimit } from './machine/folder-limit.ts';
import { openIsolation } from './machine/open-isolation.ts';
import { sandboxNotices } from './machine/sandbox-notices.ts';
import { openCache, openRunSlots } from './machine/shared-resources.ts';
import {
  type ExecutorResult,
  fitResult,
  fitReview,
  readableBy,
  type ReviewResult,
  withKnownCause,
} from './results/fit-submission.ts';
import { checksOfFailure, type FailedRound, failureOf } from './round/reason-of.ts';
import { RoundFolder } from './round/round-folder.ts';
import { roundReport } from './round/round-report.ts';
import { RoundTimer } from './round/round-timer.ts';
import { type Round } from './round/round.ts';
import { workingTimeOf } from './round/working-time-of.ts';
import { type Activity } from './status/domain/activity.ts';
import { Transcript } from './transcript/transcript.ts';
import { withRetry } from './with-retry.ts';

/** After the stop signal, unfinished work is still pushed. The orchestrator kills the process after 6 s. */
const SAVE_WITHIN_MS = 4_000;

/** The agent of a round, with the tokens for its task. */
export type WorkSession = Pick<AgentSession, 'agentId' | 'role' | 'taskId' | 'rest' | 'token' | 'modelToken'>;

export interface RoundOptions {
  readonly env: Readonly<Env>;
  readonly session: WorkSession;
  readonly report: (activity: Activity) => void;
  readonly signal: AbortSignal;
  readonly log: Log;
  /**
   * Marks all processes of the agent, and its folder. An agent that gets one task after another has a name of its own; by default, it is
   * `<task>.<attempt>.<role>`.
   */
  readonly run?: string;
  /** Gets the folder of the round before the work begins. */
  readonly onFolder?: (path: string) => Promise<void>;
}

/** Reads the work, does it, and submits the result. A failure of the agent is a result with a reason: an exit would only start it again. */
export async function runRound(options: RoundOptions): Promise<void> {
  const { taskId, role, agentId } = options.session;
  const attributes = { 'whoosh.task': taskId, 'whoosh.role': role, 'gen_ai.agent.id': agentId };
  await inSpan('agent round', { attributes }, () => workOnRound(options));
}

async function workOnRound(options: RoundOptions): Promise<void> {
  const { env, session, signal, log, report } = options;
  const { rest, taskId, role } = session;
  const timer = new RoundTimer();
  const [{ result }, task] = await Promise.all([
    withRetry(() => rest.task(taskId), signal, log),
    withRetry(() => rest.work(taskId), signal, log),
  ]);
  const { CHORUS_TASK_ATTEMPT: attempt = task.attempt } = env;
  if (task.attempt !== attempt) {
    log.info({ attempt, current: task.attempt }, 'this attempt of the task has ended');
    return;
  }
  const place = placeOf(options, task.attempt);
  const { run } = place;
  const folder = join(env.WHOOSH_WORK_DIR, `${taskId}.${task.attempt}`, place.folder);
  await options.onFolder?.(folder);
  const cache = openCache(env, log);
  const slots = openRunSlots(env, cache);
  const mibMax = env.WHOOSH_AGENT_DISK_MAX_MIB;
  await using limit = new FolderLimit({ folder, mibMax, log, makeRoom: () => slots.close() });
  await using transcript = new Transcript({ agentId: session.agentId, rest, log });
  await using resources = new AsyncDisposableStack();
  try {
    const folderFull = limit.full;
    const answeredFeedback = task.candidate?.feedback ?? result?.feedback ?? 0;
    const readTask = () => withRetry(() => rest.work(taskId), signal, log);
    const parts = { session, readTask, timer, cache, slots, transcript, signal, folderFull, log };
    const known = { task, answeredFeedback, ...parts };
    const common = { attempt: task.attempt, round: env.WHOOSH_ROUND, agent: env.WHOOSH_AGENT_PROFILE.id };
    const submit = await workOf(() => openRound({ ...options, limit }, place, known, resources), role, known);
    await withRetry(() => submit(session, common), signal, log).catch((cause: unknown) => {
      if (signal.aborted || !(cause instanceof RestError)) throw cause;
      log.warn({ err: cause }, 'result rejected');
      // Without any result, the task would wait for ever.
      return withRetry(() => submit(session, common, cause.message), signal, log);
    });
  } finally {
    await killProcessesWith('WHOOSH_RUN', run);
    report({ state: 'completed' });
  }
}

interface Place {
  readonly run: string;
  /** Below the folder of the attempt. */
  readonly folder: string;
}

function placeOf({ session, run }: RoundOptions, attempt: number): Place {
  const { taskId, role } = session;
  return run === undefined
    ? { run: `${taskId}.${attempt}.${role}`, folder: role }
    : { run, folder: `${role}-${run}` };
}

type Submission = Pick<work.TaskWork, 'attempt'> & { readonly round: number; readonly agent: string };
/** With the reason of a rejection, it submits that the round failed. */
type Submit = (session: WorkSession, common: Submission, rejection?: string) => Promise<unknown>;

/** What is known of a round before its folder is open. */
type KnownRound = Pick<
  Round,
  | 'task'
  | 'answeredFeedback'
  | 'session'
  | 'readTask'
  | 'timer'
  | 'cache'
  | 'slots'
  | 'transcript'
  | 'signal'
  | 'folderFull'
  | 'log'
>;

/** Does the work of the role, and returns how to submit it. After any error, the result says why the round failed. */
async function workOf(open: () => Promise<Round>, role: string, known: KnownRound): Promise<Submit> {
  const { task, answeredFeedback, transcript, signal, log } = known;
  const failed = { outcome: 'failed' as const, head: null };
  const reason = (cause: unknown) => {
    if (signal.aborted) throw cause;
    return failureOf(cause, log);
  };
  if (role === 'reviewer') {
    const failedReview = (why: FailedRound): ReviewResult => ({
      ...failed,
      ...why,
      findings: [],
      feedback: answeredFeedback,
    });
    const opened = open();
    const review = await reviewInTurn(known, (present) =>
      opened
        .then((round) => reviewRound({ ...round, ...present }))
        .catch((cause: unknown) => ({ ...failedReview(reason(cause)), feedback: present.answeredFeedback })),
    );
    log.info({ outcome: review.outcome, head: review.head }, 'round ended');
    if (review.outcome === 'failed') transcript.add({ kind: 'error', text: review.summary });
    return ({ rest, taskId }, common, rejection) => {
      const sent =
        rejection === undefined
          ? withKnownCause(task, review)
          : { ...failedReview(rejected(rejection)), feedback: review.feedback };
      return rest.submitReview(taskId, { ...fitReview(sent), ...common });
    };
  }
  const failedResult = (why: FailedRound): ExecutorResult => ({
    ...failed,
    ...why,
    notices: [],
    checks: [],
    has_checks: false,
    answers: [],
    feedback: answeredFeedback,
  });
  let isolation: Isolation | undefined;
  const done = await open()
    .then(async (round): Promise<ExecutorResult> => {
      ({ isolation } = round);
      const ended = await runExecutor(round);
      return task.takes_times ? { ...ended, times: round.timer.read(round.workingTime) } : ended;
    })
    .catch((cause: unknown) => ({ ...failedResult(reason(cause)), checks: checksOfFailure(cause) }));
  const result = { ...done, notices: [...(done.notices ?? []), ...sandboxNotices(done, isolation)] };
  log.info({ outcome: result.outcome, head: result.head }, 'round ended');
  if (result.outcome === 'failed') transcript.add({ kind: 'error', text: result.summary });
  return ({ rest, taskId }, common, rejection) => {
    const sent =
      rejection === undefined
        ? withKnownCause(task, readableBy(task, result))
        : { ...failedResult(rejected(rejection)), head: result.head };
    return rest.submitResult(taskId, { ...fitResult(sent), ...common });
  };
}

function rejected(reason: string): FailedRound {
  return { summary: `The agent has finished, but its result was rejected: ${reason}` };
}

async function openRound(
  { env, session, report, limit }: RoundOptions & { readonly limit: FolderLimit },
  { run, folder: folderName }: Place,
  known: KnownRound,
  resources: AsyncDisposableStack,
): Promise<Round> {
  const { WHOOSH_AGENT_PROFILE: profile, WHOOSH_ENDPOINT: endpoint } = env;
  assert(endpoint, 'checked when the environment was read');
  const { task, readTask, cache, transcript, signal, log } = known;
  const reports = roundReport(task.claims, report);
  const [workingTime] = await Promise.all([
    workingTimeOf(session, signal, log),
    // Left by a host that was killed: it would change the same checkout.
    killProcessesWith('WHOOSH_RUN', run),
  ]);
  const path = join(env.WHOOSH_WORK_DIR, `${task.task_id}.${task.attempt}`, folderName);
  const isTrusted = task.request?.pull?.is_trusted !== false;
  const isolation = resources.use(await openIsolation({ limit, env, folder: path, isTrusted, log }));
  const folder = await RoundFolder.open(path, isolation, profile);
  const access = {
    endpoint,
    repository: async () => (await readTask()).repository,
    token: () => session.token,
  };
  const git = await openRepository({
    isolation,
    cache,
    run,
    log,
    folder: folder.path,
    remote: { ...access, knownName: task.repository },
    facts: task.git,
    mayPush: workRules(task).pushesTo !== null,
    branches: { own: task.branch, base: task.base_branch },
    signal: delayed(signal, SAVE_WITHIN_MS),
  });
  return {
    ...known,
    number: env.WHOOSH_ROUND,
    profile,
    isolation,
    folder,
    workingTime,
    git: resources.use(git),
    installs: trustedInstalls({ session, signal, log }),
    env,
    run,
    secrets: () => [session.token, session.modelToken].filter((token) => token !== undefined),
    startAgent: (agent) => startAgent({ env, session, folder, run, isolation, transcript, log }, agent),
    endPrograms: () => endAgentPrograms(run),
    readAttachment: (id) => readAttachment(access, id, { signal, log }),
    uploadScreenshot: (name, content) => uploadScreenshot(access, name, content, { signal, log }),
    ...reports,
    reportWait: (wait) => session.rest.reportWait(session.agentId, wait),
  };
}

/** Aborts some time after another signal. */
function delayed(signal: AbortSignal, ms: number): AbortSignal {
  const later = new AbortController();
  const abort = () => setTimeout(() => later.abort(), ms).unref();
  signal.addEventListener('abort', abort, { once: true });
  return later.signal;
}
