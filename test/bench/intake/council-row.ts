import { randomUUID } from 'node:crypto';
import { jetstream } from '@nats-io/jetstream';
import { TASK } from '../../main-workflow/gitea.ts';
import { addRepository, fleetOnline } from '../../main-workflow/main-workflow.ts';
import { connectAs, type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { distribution, IS_SHORT, median, percentile, type Row, scaled } from '../row.ts';
import { startQuietWhoosh } from '../systems/quiet-whoosh.ts';
import { appears, webhooksToCouncils } from './webhook-to-council.ts';

const SAMPLES = scaled(40, 2);
const BARE = 'publish and insert';

/** The minimum for any path through NATS and PostgreSQL: one acknowledged publish and one committed insert. */
async function bareWay(whoosh: RunningWhoosh): Promise<number[]> {
  await whoosh.database.query('create table if not exists bench_inserts (id uuid primary key, body jsonb)');
  const council = await connectAs('council', whoosh.run.file());
  const js = jetstream(council);
  const samples: number[] = [];
  for (let i = 0; i < SAMPLES; i++) {
    const id = randomUUID();
    const started = performance.now();
    await js.publish(`whoosh.v1.agents.opportunity.${id}`, JSON.stringify({ id }));
    await whoosh.database.query('insert into bench_inserts values ($1, $2)', [id, JSON.stringify({ id })]);
    samples.push(performance.now() - started);
  }
  await council.close();
  return samples;
}

export const webhookToCouncil: Row = {
  name: 'M1',
  subject: 'intake',
  method: `${SAMPLES} signed webhooks, one after another. Each passes the gateway, the monitor, which reads the issue from Gitea, and the council. The baseline is one acknowledged publish to NATS and one committed insert.`,
  async measure() {
    await using whoosh = await startQuietWhoosh();
    await addRepository(whoosh);
    const samples = await webhooksToCouncils(whoosh, SAMPLES);
    const bare = await bareWay(whoosh);
    return {
      lines: [
        {
          what: 'webhook → council stored, median',
          figure: median(samples),
          unit: 'ms',
          baseline: { what: BARE, figure: median(bare) },
          aim: { ratioMax: 25 },
        },
      ],
      figures: distribution(samples),
      baseline: distribution(bare),
    };
  },
};

export const taskToTeam: Row = {
  name: 'M2',
  subject: 'intake',
  method: `${SAMPLES} tasks, posted to the gateway one after another. The composer chooses among 8 registered agents. The baseline is that of M1.`,
  async measure() {
    await using whoosh = await startQuietWhoosh({ DEV_AGENTS: '8' });
    if (!IS_SHORT) await fleetOnline(whoosh);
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
    const bare = await bareWay(whoosh);
    return {
      lines: [
        {
          what: 'task posted → team stored, p95',
          figure: percentile(samples, 0.95),
          unit: 'ms',
          baseline: { what: BARE, figure: percentile(bare, 0.95) },
          aim: { max: 250 },
        },
      ],
      figures: distribution(samples),
      baseline: distribution(bare),
    };
  },
};
