import { jetstreamManager } from '@nats-io/jetstream';
import { STREAMS } from '@whoosh/contracts';
import { startDeliveryRelay } from '../../chaos/webhooks/delivery-relay.ts';
import { addRepository } from '../../main-workflow/main-workflow.ts';
import { type RunningWhoosh, startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { ALONE } from '../systems/quiet-whoosh.ts';
import { distribution, noteOf, percentile, type OldRow, scaled } from '../row.ts';
import { FLEET_STORAGE, startFleet } from '../systems/start-fleet.ts';
import { webhooksToCouncils } from './webhook-to-council.ts';

export const AGENTS = scaled(10_000);
const SAMPLES = 100;
const RATIO_MAX = 1.25;

export const besideAgents: OldRow = {
  name: 'M6',
  what: `signed webhook sent → council stored, while ${AGENTS} registered agents send a StatusClaim on every beat at 30 BPM (their process has a low priority, since real agents run elsewhere)`,
  aim: `p95 ≤ ${RATIO_MAX} × the p95 without agents`,
  baseline: 'the same without agents, just before',
  async measure() {
    await using discarding = await startDeliveryRelay();
    await using whoosh = await startWhoosh({
      env: { ...ALONE, ...FLEET_STORAGE, ...discarding.env, DEV_AGENTS: '0', BACKBEAT_TEMPO_BPM: '30' },
    });
    await addRepository(whoosh);
    await webhooksToCouncils(whoosh, SAMPLES / 5);
    const without = await webhooksToCouncils(whoosh, SAMPLES);
    await using _fleet = await startFleet(whoosh, AGENTS);
    const before = await counts(whoosh);
    const started = performance.now();
    const beside = await webhooksToCouncils(whoosh, SAMPLES);
    const seconds = (performance.now() - started) / 1_000;
    const after = await counts(whoosh);
    const ratio = percentile(beside, 0.95) / percentile(without, 0.95);
    return {
      figures: {
        ...distribution(beside),
        p95_ratio: Math.round(ratio * 100) / 100,
        agent_events: after.events - before.events,
        claims_per_s: Math.round((after.claims - before.claims) / seconds),
      },
      baseline: distribution(without),
      met: ratio <= RATIO_MAX,
      ...noteOf(),
    };
  },
};

/** Changes of agents in the history, and messages that the claims stream has stored. */
async function counts(whoosh: RunningWhoosh): Promise<{ events: number; claims: number }> {
  const { rows } = await whoosh.database.query<{ count: string }>(
    `select count(*) from orchestrator_history where life = 'agent'`,
  );
  const jsm = await jetstreamManager(whoosh.nats);
  const { state } = await jsm.streams.info(STREAMS.BACKBEAT_CLAIMS.name);
  return { events: Number(rows[0]?.count), claims: state.last_seq };
}
