import { randomUUID } from 'node:crypto';
import { jetstream } from '@nats-io/jetstream';
import { startDeliveryRelay } from '../chaos/webhooks/delivery-relay.ts';
import { addRepository, fleetOnline } from '../main-workflow/main-workflow.ts';
import { TASK } from '../main-workflow/gitea.ts';
import { connectAs, startWhoosh, type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { distribution, percentile, type Figures, type Row } from './row.ts';
import { appears, webhooksToCouncils } from './webhook-to-council.ts';

const SAMPLES = 40;

/** Without agents and polling, so that only the path through the services is measured. */
export const ALONE = {
  WHOOSH_AGENT_RUNTIME: 'none',
  WHOOSH_MONITOR_POLL_INTERVAL: '1h',
  WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '100000',
};

/** The minimum for any path through NATS and PostgreSQL: one acknowledged publish and one committed insert. */
async function bareWay(whoosh: RunningWhoosh): Promise<Figures> {
  await whoosh.database.query('create table if not exists bench_bare (id uuid primary key, body jsonb)');
  const council = await connectAs('council', whoosh.run.file());
  const js = jetstream(council);
  const samples: number[] = [];
  for (let i = 0; i < SAMPLES; i++) {
    const id = randomUUID();
    const started = performance.now();
    await js.publish(`whoosh.v1.agents.opportunity.${id}`, JSON.stringify({ id }));
    await whoosh.database.query('insert into bench_bare values ($1, $2)', [id, JSON.stringify({ id })]);
    samples.push(performance.now() - started);
  }
  await council.close();
  await whoosh.database.query('drop table bench_bare');
  return distribution(samples);
}

export const webhookToCouncil: Row = {
  name: 'M1',
  what: 'signed webhook sent → council stored (gateway, inbox, monitor reads the issue again, event, council)',
  aim: 'p95 ≤ 250 ms',
  baseline: 'one acknowledged publish and one committed insert',
  async measure() {
    await using discarding = await startDeliveryRelay();
    await using whoosh = await startWhoosh({ env: { ...ALONE, ...discarding.env } });
    await addRepository(whoosh);
    const samples = await webhooksToCouncils(whoosh, SAMPLES);
    return {
      figures: distribution(samples),
      baseline: await bareWay(whoosh),
      met: percentile(samples, 0.95) <= 250,
    };
  },
};

export const taskToTeam: Row = {
  name: 'M2',
  what: 'task posted to the gateway → team stored (gateway, monitor, event, composer asks for the agents, decides)',
  aim: 'p95 ≤ 250 ms',
  baseline: 'one acknowledged publish and one committed insert',
  async measure() {
    await using whoosh = await startWhoosh({ env: ALONE });
    await fleetOnline(whoosh);
    const service = whoosh.rest.as(whoosh.run.file().tokens.service);
    const samples: number[] = [];
    for (let i = 0; i < SAMPLES; i++) {
      const started = performance.now();
      const task = await service.post<{ id: string }>('/api/v1/tasks/ingest', {
        source_type: 'bench',
        external_id: `bench-${i}`,
        title: `${TASK.title} ${i}`,
        body: TASK.body,
        labels: TASK.labels,
      });
      await appears(whoosh, 'select from teams where task_id = $1', task.id);
      samples.push(performance.now() - started);
    }
    return {
      figures: distribution(samples),
      baseline: await bareWay(whoosh),
      met: percentile(samples, 0.95) <= 250,
    };
  },
};
