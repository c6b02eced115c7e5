import { setTimeout as wait } from 'node:timers/promises';
import { type Agent, type Beat } from '@whoosh/backbeat-sdk';
import { AgentSession, type Rest, RestError } from '@whoosh/deployed-agent';
import { type ServiceContext } from '@whoosh/lifecycle';
import { assert } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Env } from './config.ts';
import { CouncilSeat } from './council-seat.ts';
import { type Brief, readBrief } from './domain/brief.ts';
import { type Claim } from './domain/sim-agent.ts';
import { SimMetrics } from './metrics.ts';
import { subscribeToOpportunities } from './opportunity-subscription.ts';

/** The environment may contain only the beginning of the task, so reading it from the gateway is tried several times. */
const TASK_READ_ATTEMPTS_MAX = 5;
const TASK_RETRY_MS = 1_000;

const IDLE: Claim = { state: 'idle' };

/** Runs one member of a council in its own process or container: it registers, follows the beat, does its work and signs off. */
export async function startSingleAgent(ctx: ServiceContext<Env>): Promise<void> {
  const metrics = new SimMetrics(ctx.registry);
  const session = await AgentSession.start(ctx, { onResult: (result) => metrics.requests.inc({ result }) });
  const { env, log, resources } = ctx;
  const { agentId, role, capabilities, rest, taskId } = session;
  let seat: CouncilSeat | undefined;
  const agent = await session.join(async () => {
    await seat?.settled();
    return seat?.finalClaim() ?? IDLE;
  });
  const brief = await readTask(rest, taskId, ctx);
  const councilId = env.CHORUS_COUNCIL_ID;
  assert(councilId, 'checked when the environment was read');
  const taken = new CouncilSeat({ rest, log, agentId, role, capabilities, taskId, brief, councilId });
  seat = taken;
  resources.defer(
    subscribeToOpportunities(agent.link.connection, { log, onOffer: (offer) => taken.offered(offer) }),
  );
  followBeat(agent, (beat) => taken.onBeat(beat), metrics, log);
}

function followBeat(agent: Agent, claimOf: (beat: Beat) => Claim, metrics: SimMetrics, log: Log): void {
  metrics.agents.set(1);
  agent.onBeat((beat) => {
    metrics.beats.inc();
    sendClaim(agent, claimOf(beat), metrics, log);
  });
}

/** Reads the whole task over REST. Falls back to the text in the environment. */
async function readTask(
  rest: Rest,
  taskId: string,
  { env, log, stopping }: Pick<ServiceContext<Env>, 'env' | 'log' | 'stopping'>,
): Promise<Brief> {
  for (let reading = 1; ; reading += 1) {
    try {
      const task = await rest.task(taskId);
      const { title, body } = task.order ?? task;
      return readBrief(title, body);
    } catch (cause) {
      const isRetryable = cause instanceof RestError && cause.isRetryable;
      if (isRetryable && reading < TASK_READ_ATTEMPTS_MAX && !stopping.aborted) {
        await wait(cause.retryAfterMs ?? TASK_RETRY_MS, undefined, { signal: stopping }).catch(
          () => undefined,
        );
        continue;
      }
      log.warn({ err: cause, task: taskId }, 'task not read, using the text in the environment');
      return readBrief(env.CHORUS_TASK_TITLE ?? '', env.CHORUS_TASK_DESC ?? '');
    }
  }
}

function sendClaim(agent: Agent, claim: Claim, metrics: SimMetrics, log: Log): void {
  agent.emitStatusClaim(claim).then(
    () => metrics.claims.inc({ way: 'honest' }),
    (cause: unknown) => {
      metrics.lost.inc();
      log.warn({ err: cause }, 'StatusClaim lost');
    },
  );
}
