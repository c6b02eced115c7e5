/** The rules of a run without a coding agent: `waiting → running → passed | failed | outdated`. */
import { type deployments, type environments } from '@whoosh/contracts';
import { type Instant, isoTime } from '@whoosh/stdx';

export interface Run {
  readonly id: string;
  readonly repositoryId: string;
  readonly kind: environments.RunKind;
  /** Empty for a setup run. With `head`, it is the id of the run. */
  readonly key: string;
  /** A run of the kind `setup` checks this head of the task's pull request or project. Released clients know no kind for that. */
  readonly head?: environments.RunHead | undefined;
  readonly needsArchive: boolean;
  readonly secretsVersion: string;
  readonly requestedBy: string;
  /** The deployment or assignment that has asked for an install. */
  readonly seatId: string | null;
  readonly taskId: string | null;
  readonly profileAgentId: string | null;
  /** `outdated`: the default branch has another key than the install was asked for. People see it as `failed`. */
  readonly status: 'waiting' | 'running' | 'passed' | 'failed' | 'outdated';
  readonly reason: string | null;
  readonly report: environments.RunReport | null;
  readonly createdAt: Instant;
  readonly startedAt: Instant | null;
  readonly endedAt: Instant | null;
}

export type RunWithoutReport = Omit<Run, 'report'>;

const MINUTE_MS = 60_000;
/** A run fails when its agent host has not begun after this time. */
export const START_WITHIN_MS = 10 * MINUTE_MS;
/** A search for untested changes waits behind all other work. */
const SEARCH_START_WITHIN_MS = 60 * MINUTE_MS;
/** For this time, tasks get the failure of an install instead of a new run. */
export const FAILURE_KEPT_MS = 10 * MINUTE_MS;
/** A host that dies is started once more, because an install can take long. */
const HOST_ATTEMPTS_MAX = 2;
/** An agent chooses the key, so it could start any number of runs. */
export const INSTALLS_PER_SEAT_MAX = 5;

/** Whether a task gets the failure of this install instead of a new run. */
export function isFailureKept(run: Run, secretsVersion: string, now: Instant): boolean {
  const { status, startedAt, endedAt } = run;
  if (status !== 'failed' || startedAt === null || endedAt === null) return false;
  return run.secretsVersion === secretsVersion && Math.abs(now - endedAt) < FAILURE_KEPT_MS;
}

/** Why an open run has used up its time. A run of the kind `setup` waits for an install, so it has twice the time. */
export function lateReason(run: RunWithoutReport, installMsMax: number, now: Instant): string | undefined {
  if (run.startedAt === null) {
    const withinMs = run.head?.search ? SEARCH_START_WITHIN_MS : START_WITHIN_MS;
    if (Math.abs(now - run.createdAt) < withinMs) return undefined;
    return `The run did not start within ${duration(withinMs)}. ${run.reason ?? ''}`.trim();
  }
  const msMax = run.kind === 'setup' ? 2 * installMsMax : installMsMax;
  if (Math.abs(now - run.startedAt) < msMax) return undefined;
  return `The run was stopped after ${duration(msMax)}. An operator can raise WHOOSH_INSTALL_TIME_MAX.`;
}

type Host = Pick<deployments.DeploymentView, 'runtime' | 'desired' | 'status' | 'reason' | 'attempt'>;

/** What the deployment of its agent host means for an open run. */
export function judgeHost(host: Host): { readonly hasFailed: boolean; readonly reason: string | null } {
  const { status, attempt } = host;
  const cause = host.reason === null ? '' : `: ${host.reason.replace(/\.$/, '')}`;
  if (host.runtime === 'none') {
    const reason = 'This installation cannot start a process or container. Set WHOOSH_AGENT_RUNTIME.';
    return { hasFailed: true, reason };
  }
  if (host.desired === 'absent') return { hasFailed: true, reason: `Its agent host was removed${cause}.` };
  if (attempt > HOST_ATTEMPTS_MAX || (attempt === HOST_ATTEMPTS_MAX && status === 'failed')) {
    return {
      hasFailed: true,
      reason: `Its agent host ended ${HOST_ATTEMPTS_MAX} times without a result${cause}.`,
    };
  }
  if (status === 'failed') return { hasFailed: false, reason: `Its agent host starts again${cause}.` };
  return { hasFailed: false, reason: cause === '' ? null : `Its agent host waits${cause}.` };
}

/** What an agent that waits for this install learns. */
export function installState({ id, status, reason, report }: Run): environments.InstallState {
  const known = { run_id: id, exit_code: null, text: reason ?? '' };
  if (status === 'waiting' || status === 'running') return { ...known, state: 'open' };
  if (status === 'passed') return { ...known, state: 'cached' };
  const step = report?.steps.findLast((one) => one.status === 'failed');
  if (step === undefined) return { ...known, state: 'unavailable' };
  return { ...known, state: 'failed', exit_code: step.exit_code, text: step.output };
}

export function runSummary(run: RunWithoutReport): environments.RunSummary {
  return {
    id: run.id,
    repository_id: run.repositoryId,
    kind: run.kind,
    status: run.status === 'outdated' ? 'failed' : run.status,
    reason: run.reason,
    requested_by: run.requestedBy,
    task_id: run.taskId,
    ...(run.head?.pull?.is_trusted === false && { is_untrusted: true }),
    created_at: isoTime(run.createdAt),
    started_at: run.startedAt === null ? null : isoTime(run.startedAt),
    ended_at: run.endedAt === null ? null : isoTime(run.endedAt),
  };
}

export function runView(run: Run): environments.RunView {
  return { ...runSummary(run), report: run.report };
}

function duration(ms: number): string {
  return ms >= 2 * MINUTE_MS ? `${Math.round(ms / MINUTE_MS)} minutes` : `${ms / 1_000} seconds`;
}
