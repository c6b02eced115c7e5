import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import autocannon from 'autocannon';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { startQuietWhoosh } from '../systems/quiet-whoosh.ts';
import { faultsOf, type Figures, IS_SHORT, type Line, percentile, type Row, scaled } from '../row.ts';

const BARE = fileURLToPath(new URL('./bare-express.ts', import.meta.url));
const CONNECTIONS = IS_SHORT ? 2 : 16;
const ROUNDS = IS_SHORT ? 1 : 5;
const ROUND_SECONDS = scaled(4);
const READ_SHARE_MIN = 0.4;
const WRITE_SHARE_MIN = 0.25;

/** Other programs of the machine disturb single rounds, so the servers take turns, and the median counts. */
export const restRequests: Row = {
  name: 'M9',
  subject: 'api',
  method: `${CONNECTIONS} connections send \`GET /tasks/{id}\`, then \`POST /tasks/ingest\`. The median of ${ROUNDS} rounds counts. The baseline is express, which checks the same token, and reads or inserts one row.`,
  async measure() {
    await using whoosh = await startQuietWhoosh();
    const { gateway, tokens } = whoosh.run.file();
    const task = { source_type: 'bench', external_id: '[<id>]', title: 'Measure', body: 'x'.repeat(1_000) };
    const service = whoosh.rest.as(tokens.service);
    const stored = await service.post<{ id: string }>('/api/v1/tasks/ingest', {
      ...task,
      external_id: 'read',
    });
    await using bare = await startBare(whoosh, stored.id);
    const reads = {
      gateway: `${gateway}/api/v1/tasks/${stored.id}`,
      sql: `${bare.url}/sql/${stored.id}`,
    };
    const writes = {
      gateway: `${gateway}/api/v1/tasks/ingest`,
      sql: `${bare.url}/sql`,
    };
    const read = await compare(reads, {
      method: 'GET',
      headers: { authorization: `Bearer ${tokens.admin}` },
    });
    const write = await compare(writes, {
      method: 'POST',
      headers: { authorization: `Bearer ${tokens.service}`, 'content-type': 'application/json' },
      body: JSON.stringify(task),
      idReplacement: true,
    });
    return {
      lines: [lineOf('REST reads', read, READ_SHARE_MIN), lineOf('REST writes', write, WRITE_SHARE_MIN)],
      figures: { ...figuresOf('read', read.gateway), ...figuresOf('write', write.gateway) },
      baseline: { ...figuresOf('read', read.sql), ...figuresOf('write', write.sql) },
      faults: faultsOf({
        'failed reads': read.gateway.failed,
        'failed writes': write.gateway.failed,
        'failed requests of the baseline': read.sql.failed + write.sql.failed,
      }),
    };
  },
};

type Server = 'gateway' | 'sql';
interface Speed {
  readonly perSecond: number;
  readonly p99Ms: number;
  /** In all rounds. */
  readonly failed: number;
}
type Compared = Readonly<Record<Server, Speed>>;

async function compare(
  urls: Readonly<Record<Server, string>>,
  request: Pick<Parameters<typeof autocannon>[0], 'method' | 'headers' | 'body' | 'idReplacement'>,
): Promise<Compared> {
  const measured: Record<Server, Speed[]> = { gateway: [], sql: [] };
  // autocannon changes the headers that it gets.
  const load = (url: string, duration: number) =>
    autocannon({ ...request, headers: { ...request.headers }, url, duration, connections: CONNECTIONS });
  if (!IS_SHORT) for (const url of Object.values(urls)) await load(url, 1);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const server of ['gateway', 'sql'] as const) {
      const result = await load(urls[server], ROUND_SECONDS);
      measured[server].push({
        perSecond: result['2xx'] / result.duration,
        p99Ms: result.latency.p99,
        failed: result.non2xx + result.errors,
      });
    }
  }
  const median = (all: readonly Speed[]): Speed => ({
    perSecond: percentile(
      all.map(({ perSecond }) => perSecond),
      0.5,
    ),
    p99Ms: percentile(
      all.map(({ p99Ms }) => p99Ms),
      0.5,
    ),
    failed: all.reduce((sum, { failed }) => sum + failed, 0),
  });
  return { gateway: median(measured.gateway), sql: median(measured.sql) };
}

function lineOf(what: string, { gateway, sql }: Compared, ratioMin: number): Line {
  const baseline = { what: 'express with SQL', figure: sql.perSecond };
  return { what, figure: gateway.perSecond, unit: 'per s', baseline, aim: { ratioMin } };
}

function figuresOf(name: string, { perSecond, p99Ms, failed }: Speed): Figures {
  const figures = { [`${name}_per_s`]: Math.round(perSecond), [`${name}_p99_ms`]: p99Ms };
  return failed === 0 ? figures : { ...figures, [`${name}_failed`]: failed };
}

/** Starts the bare server in its own process, with a table that contains the same task as JSON. */
async function startBare(whoosh: RunningWhoosh, taskId: string): Promise<AsyncDisposable & { url: string }> {
  const file = whoosh.run.file();
  const task = await whoosh.rest.get(`/api/v1/tasks/${taskId}`);
  await whoosh.database.query('create table bench_bare (id uuid primary key, body jsonb)');
  await whoosh.database.query('insert into bench_bare values ($1, $2)', [taskId, task]);
  const secret = async (name: string) =>
    (await readFile(join(whoosh.directory, 'secrets', name), 'utf8')).trim();
  const child = fork(BARE, {
    execArgv: [],
    env: {
      PATH: process.env['PATH'],
      // As the gateway.
      NODE_ENV: 'production',
      DATABASE_URL: file.database_url ?? '',
      WHOOSH_AUTH_JWT_SECRET: await secret('jwt_secret'),
      SERVICE_TOKEN: file.tokens.service,
    },
  });
  const exited = once(child, 'exit');
  const [port] = (await Promise.race([once(child, 'message'), exited])) as [number | null];
  if (child.exitCode !== null) throw new Error('the bare server ended at its start');
  return {
    url: `http://127.0.0.1:${port}`,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
