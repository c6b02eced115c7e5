import { createHmac, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { BRIEF } from '../../main-workflow/gitea.ts';
import { REPOSITORY } from '../../main-workflow/main-workflow.ts';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';

const WAIT_MS_MAX = 20_000;
/** Without a pause, the queries would take a whole core from what they measure. The pause counts as WHOOSH's time. */
const PAUSE_MS = 3;

/** Resolves with the milliseconds until the query finds a row. */
export async function appears(whoosh: RunningWhoosh, sql: string, value: unknown): Promise<number> {
  const started = performance.now();
  while (performance.now() - started < WAIT_MS_MAX) {
    const { rowCount } = await whoosh.database.query(sql, [value]);
    if ((rowCount ?? 0) > 0) return performance.now() - started;
    await delay(PAUSE_MS);
  }
  throw new Error(`not stored within ${WAIT_MS_MAX} ms: ${sql}`);
}

/**
 * Opens Design Briefs one after another, sends the webhook of each, and returns the milliseconds until its council is stored. The
 * deliveries of Gitea itself must be discarded.
 */
export async function webhooksToCouncils(whoosh: RunningWhoosh, count: number): Promise<number[]> {
  const secret = (await readFile(join(whoosh.directory, 'secrets', 'webhook_token'), 'utf8')).trim();
  const { rows } = await whoosh.database.query<{ gitea_id: string }>(
    'select gitea_id from repositories where full_name = $1',
    [REPOSITORY],
  );
  const samples: number[] = [];
  for (let i = 0; i < count; i++) {
    const { number } = await whoosh.gitea.open(REPOSITORY, { ...BRIEF, title: `${BRIEF.title} ${i}` });
    const body = JSON.stringify({
      action: 'opened',
      number,
      issue: { number, title: BRIEF.title },
      repository: { id: Number(rows[0]?.gitea_id), full_name: REPOSITORY },
    });
    const signature = createHmac('sha256', secret).update(body).digest('hex');
    const started = performance.now();
    const response = await fetch(`${whoosh.run.file().gateway}/webhooks/gitea`, {
      method: 'POST',
      body,
      headers: {
        'content-type': 'application/json',
        'x-gitea-event': 'issues',
        'x-gitea-event-type': 'issues',
        'x-gitea-delivery': randomUUID(),
        'x-gitea-signature': signature,
      },
    });
    if (response.status !== 202) throw new Error(`the webhook endpoint answered ${response.status}`);
    await appears(
      whoosh,
      'select from councils join tasks on tasks.id = councils.task_id where tasks.number = $1',
      number,
    );
    samples.push(performance.now() - started);
  }
  return samples;
}
