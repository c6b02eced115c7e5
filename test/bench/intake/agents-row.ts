import { jetstreamManager } from '@nats-io/jetstream';
import { STREAMS } from '@whoosh/contracts';
import { addRepository } from '../../main-workflow/main-workflow.ts';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { startQuietWhoosh } from '../systems/quiet-whoosh.ts';
import { distribution, percentile, type Row, scaled, withCommas } from '../row.ts';
import { FLEET_SETTINGS, startFleet } from '../systems/start-fleet.ts';
import { webhooksToCouncils } from './webhook-to-council.ts';

export const AGENTS = scaled(10_000, 5);
const SAMPLES = scaled(60);
const RATIO_MAX = 1.25;

export const besideAgents: Row = {
  name: 'M6',
  subject: 'intake',
  method: `${SAMPLES} webhooks as in M1, while ${withCommas(AGENTS)} registered agents send a StatusClaim on every beat at 30 BPM. Their process has a low priority, because real agents run elsewhere.`,
  async measure() {
    await using whoosh = await startQuietWhoosh(FLEET_SETTINGS);
    await addRepository(whoosh);
    await webhooksToCouncils(whoosh, Math.floor(SAMPLES / 5));
    const without = await webhooksToCouncils(whoosh, SAMPLES);
    await using _fleet = await startFleet(whoosh, AGENTS);
    const before = await counts(whoosh);
    const started = performance.now();
    const beside = await webhooksToCouncils(whoosh, SAMPLES);
    const seconds = (performance.now() - started) / 1_000;
    const after = await counts(whoosh);
    const ratio = percentile(beside, 0.95) / percentile(without, 0.95);
    return {
      lines: [
        {
          what: `webhook → council beside ${withCommas(AGENTS)} agents, p95`,
          figure: percentile(beside, 0.95),
          unit: 'ms',
          baseline: { what: 'without agents', figure: percentile(without, 0.95) },
          aim: { ratioMax: RATIO_MAX },
        },
      ],
      figures: {
        ...distribution(beside),
        p95_ratio: Math.round(ratio * 100) / 100,
        agent_events: after.events - before.events,
        claims_per_s: Math.round((after.claims - before.claims) / seconds),
      },
      baseline: distribution(without),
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
