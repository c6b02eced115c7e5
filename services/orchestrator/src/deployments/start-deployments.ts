import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type Bus } from '@whoosh/bus';
import { deployments } from '@whoosh/contracts';
import { type WorkWatch } from '@whoosh/db';
import { supervise } from '@whoosh/lifecycle';
import { type Registry } from '@whoosh/lifecycle/telemetry';
import { type AgentRuntime } from '../runtime/agent-runtime.ts';
import { getDeployment } from './get-deployment.ts';
import { listDeployments } from './list-deployments.ts';
import { ReconcilerMetrics } from './metrics.ts';
import { OutageWatch } from './outage-watch.ts';
import { Reconciler, type ReconcilerOptions } from './reconciler.ts';
import { hasUnfinishedDeployments } from './store.ts';

export interface DeploymentsOptions extends Omit<
  ReconcilerOptions,
  'runtime' | 'profiles' | 'metrics' | 'outages' | 'watched'
> {
  readonly bus: Bus;
  readonly runtime: AgentRuntime | undefined;
  readonly profiles: () => readonly AgentProfile[];
  readonly clockOffsetMs: () => number;
  readonly workWatch: WorkWatch;
  readonly registry: Registry;
}

/** Serves the deployments and reconciles them. Without a runtime there is no reconciler, and they wait. */
export function startDeployments(
  options: DeploymentsOptions,
  resources: AsyncDisposableStack,
): Reconciler | undefined {
  const { bus, runtime, profiles, log } = options;
  bus.serve(deployments.listDeployments, listDeployments(options.deployments));
  bus.serve(deployments.getDeployment, getDeployment(options.deployments));
  const metrics = new ReconcilerMetrics(options.registry);
  if (runtime === undefined) return undefined;

  const watched = options.workWatch.add(hasUnfinishedDeployments);
  const outages = new OutageWatch({ ...options, hasAgents: () => watched.hasWork });
  resources.use(supervise('outages', (signal) => outages.run(signal), { log }));
  const reconciler = new Reconciler({
    ...options,
    runtime,
    metrics,
    outages,
    watched,
    profiles: () => ({
      profiles: new Map(profiles().map((profile) => [profileAgentId(profile), profile])),
      councilProfile: profiles()[0],
    }),
  });
  resources.use(supervise('reconciler', (signal) => reconciler.run(signal), { log }));
  resources.use(
    supervise('runtime events', (signal) => runtime.watch(() => reconciler.wake(), signal), { log }),
  );
  return reconciler;
}
