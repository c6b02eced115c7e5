import { startDeliveryRelay } from '../../chaos/webhooks/delivery-relay.ts';
import { type RunningWhoosh, startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { IS_SHORT } from '../row.ts';
import { sharedSystem } from './shared-systems.ts';

/** Without agents and polling, so that only the path through the services is measured. */
const ALONE = {
  DEV_AGENTS: '0',
  WHOOSH_AGENT_RUNTIME: 'none',
  WHOOSH_MONITOR_POLL_INTERVAL: '1h',
  WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '1000000',
};

/** One system serves all rows, and some of them need polling. */
const SHORT = { DEV_PULSES: '1', WHOOSH_MONITOR_POLL_INTERVAL: '' };

/**
 * Starts WHOOSH without agents and polling, and discards the webhooks of Gitea. The short form ignores `env`, and shares the system
 * with other rows: it can already have repositories, tasks and agents.
 */
export function startQuietWhoosh(env: Readonly<Record<string, string>> = {}): Promise<RunningWhoosh> {
  return IS_SHORT ? sharedSystem('quiet', () => start(SHORT)) : start(env);
}

async function start(env: Readonly<Record<string, string>>): Promise<RunningWhoosh> {
  await using resources = new AsyncDisposableStack();
  const discarding = resources.use(await startDeliveryRelay());
  const whoosh = resources.use(await startWhoosh({ env: { ...ALONE, ...discarding.env, ...env } }));
  const owned = resources.move();
  return { ...whoosh, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
