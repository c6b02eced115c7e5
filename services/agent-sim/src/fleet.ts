import { type Fleet, startFleetLink } from '@whoosh/backbeat-sdk';
import { signaturePolicy } from '@whoosh/beat-signatures';
import { clusterName, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { type ServiceContext, supervise } from '@whoosh/lifecycle';
import { loginOptions } from '@whoosh/nats-connect';
import { type Env, signerOf } from './config.ts';
import { type FleetProfile, fleetProfile } from './domain/fleet-profiles.ts';
import { FleetMetrics } from './fleet-metrics.ts';
import { FleetRunner } from './fleet-runner.ts';
import { FleetRegistrar } from './fleet-registrar.ts';
import { SimMetrics } from './metrics.ts';
import { Rest } from '@whoosh/deployed-agent';
import { readWorkload } from './workload-file.ts';
import { showSummary } from './summary.ts';

const METRICS_INTERVAL_MS = 1_000;

/** All agents share one connection. It reconnects quickly, and leaves a server that does not respond before claims are given up. */
const FLEET_PROFILE = {
  timeout: 1_000,
  pingInterval: 500,
  maxPingOut: 2,
  reconnectDelayHandler: () => 20 + Math.random() * 80,
} as const;

/** Starts simulated agents that share one connection and follow a workload. */
export async function startFleet(ctx: ServiceContext<Env>): Promise<void> {
  const { env, log, resources } = ctx;
  const workload = await readWorkload(env.BACKBEAT_WORKLOAD ?? env.BACKBEAT_SCORE);
  const metrics = new SimMetrics(ctx.registry);
  const profiles = Array.from({ length: env.BACKBEAT_AGENTS }, (_, index) =>
    fleetProfile(env.BACKBEAT_AGENT_PREFIX, index),
  );
  // Registered before the link is opened, so that it closes later: a claim after the status `offline` would set an agent to `online`
  // again.
  registerFleet(ctx, metrics, profiles);
  const link = await joinFleet(ctx);
  const fleetMetrics = new FleetMetrics(metrics, ctx.registry);
  const runner = resources.use(
    new FleetRunner({
      link,
      workload,
      agentIds: profiles.map(({ agentId }) => agentId),
      seed: env.BACKBEAT_SEED,
      rate: env.BACKBEAT_RATE,
      joinStaggerMs: env.BACKBEAT_JOIN_STAGGER,
      log,
      onStored: (delayMs) => fleetMetrics.stored(delayMs),
    }),
  );
  log.info({ agents: profiles.length, workload: workload.name, seed: env.BACKBEAT_SEED }, 'fleet started');
  ctx.readiness.check('beat', () => (link.currentBeat() === undefined ? 'no beat received yet' : true));
  link.onBeat((beat) => runner.onBeat(beat));
  link.onDownbeat((beat) => showSummary(beat, runner.figures, { log, terminal: process.stdout }));
  const timer = setInterval(() => fleetMetrics.update(runner.figures), METRICS_INTERVAL_MS);
  resources.defer(() => clearInterval(timer));
  endAfter(ctx, env.BACKBEAT_DURATION);
}

/** Opens the connection of all agents. */
async function joinFleet({ env, log, readiness, resources }: ServiceContext<Env>): Promise<Fleet> {
  return resources.use(
    await startFleetLink({
      natsUrl: natsServers(env),
      clusterId: clusterName(env),
      log,
      readiness,
      signer: signerOf(env),
      signatures: signaturePolicy(env),
      natsOptions: {
        ...FLEET_PROFILE,
        pingInterval: env.NATS_PING_INTERVAL ?? FLEET_PROFILE.pingInterval,
        ...loginOptions(natsAuth(env)),
      },
    }),
  );
}

/** Registration runs in the background: agents send claims whether WHOOSH is available or not. */
function registerFleet(
  ctx: ServiceContext<Env>,
  metrics: SimMetrics,
  profiles: readonly FleetProfile[],
): void {
  const { env, log, resources } = ctx;
  const { WHOOSH_ENDPOINT: endpoint, WHOOSH_SERVICE_TOKEN: token } = env;
  if (endpoint === undefined || token === undefined) return;
  const rest = new Rest({
    endpoint,
    token: () => token.reveal(),
    onResult: (result) => metrics.requests.inc({ result }),
  });
  const registrar = new FleetRegistrar({ rest, token: token.reveal(), log });
  resources.defer(() => registrar.reportOffline());
  resources.use(supervise('registration', (signal) => registrar.register(profiles, signal), { log }));
}

function endAfter({ resources }: ServiceContext<Env>, durationMs: number): void {
  if (durationMs === 0) return;
  const timer = setTimeout(() => process.kill(process.pid, 'SIGTERM'), durationMs);
  resources.defer(() => clearTimeout(timer));
}
