import { AgentSession, isPoolAgent, stopSelf } from '@whoosh/deployed-agent';
import { type ServiceContext, type ServiceSpec, supervise } from '@whoosh/lifecycle';
import { withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { assert } from '@whoosh/stdx';
import { problems, StartEnv } from './config.ts';
import { type HostWork } from './host-work.ts';
import { PollTimer } from './poll-timer.ts';
import { type Activity } from './status/domain/activity.ts';
import { sendHeartbeats } from './status/heartbeats.ts';
import { StatusClaims } from './status/status-claims.ts';

/** @param allowReuse is called when the work has ended in a way that lets this process become a further agent */
export function agentHost(allowReuse: () => void = () => undefined): ServiceSpec<typeof StartEnv> {
  return {
    service: 'agent-host',
    env: StartEnv,
    check: problems,
    start: (ctx) => withRemoteTrace(ctx.env.TRACEPARENT, () => startAgentHost(ctx, allowReuse)),
  };
}

/**
 * Runs one round of work on a task, one member of a council, or one run without a coding agent: registers, works, submits the result, and claims its end until the
 * orchestrator stops it. The agent of a pool works on one task after another. The work does not wait for the beat.
 */
async function startAgentHost(ctx: ServiceContext<StartEnv>, allowReuse: () => void): Promise<void> {
  const { env, log, resources, stopping } = ctx;
  const [session, work] = await Promise.all([
    AgentSession.start(ctx, { onResult: () => undefined }),
    loadWork(env),
  ]);
  const { WHOOSH_AGENT_RUN_ID: runId } = env;
  const taskId = runId === undefined ? env.CHORUS_TASK_ID : `run:${runId}`;
  const claims = new StatusClaims(taskId, log);
  const report = (activity: Activity) => claims.report(activity);
  const polls = new PollTimer();
  // Without a sandbox, the code of a repository can have changed this process.
  const onCleanEnd = env.WHOOSH_SANDBOX === 'on' ? allowReuse : undefined;
  const working = work({ session, report, signal: stopping, log, polls, onCleanEnd }).catch(
    (cause: unknown) => {
      if (stopping.aborted) return;
      log.error({ err: cause }, 'work ended without a result');
      // Nobody else learns of the failure: the orchestrator starts this agent again, and its deployment shows the reason.
      stopSelf(log, cause instanceof Error ? cause.message : String(cause));
    },
  );
  // The process can be stopped while it still waits for NATS.
  resources.defer(() => working);
  const agent = await session.join(async () => claims.claim());
  // Closed first: the work ends before the last StatusClaim reports it.
  resources.defer(() => working);
  claims.start(agent);
  const heartbeats = { session, beats: agent, activity: () => claims.activity, log };
  resources.use(supervise('heartbeats', (signal) => sendHeartbeats(heartbeats, signal), { log }));
  agent.onBeat((beat) => polls.onBeat(beat));
}

/** Most modules of this program belong to the work. They are loaded while the gateway registers the agent. */
async function loadWork(env: StartEnv): Promise<(work: Omit<HostWork, 'env'>) => Promise<void>> {
  if (env.WHOOSH_AGENT_RUN_ID !== undefined) {
    const { carryOutRun } = await import('./runs/carry-out-run.ts');
    return (work) => carryOutRun({ ...work, env });
  }
  const { WHOOSH_AGENT_PROFILE } = env;
  assert(WHOOSH_AGENT_PROFILE, 'checked when the environment was read');
  const withAgent = await loadWorkOfAgent(env);
  return (work) => withAgent({ ...work, env: { ...env, WHOOSH_AGENT_PROFILE } });
}

async function loadWorkOfAgent(env: StartEnv): Promise<(work: HostWork) => Promise<void>> {
  if (isPoolAgent(env)) return (await import('./assignments/take-assignments.ts')).takeAssignments;
  if (env.CHORUS_COUNCIL_ID !== undefined) return (await import('./council/run-council.ts')).runCouncil;
  return (await import('./run-round.ts')).runRound;
}
