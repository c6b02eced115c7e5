import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { processTree } from '../suite/process-tree.ts';
import { type Activity } from './activity-rules.ts';
import { type Series } from './flat-rules.ts';
import { RECORD_TABLES } from './record-tables.ts';

const run = promisify(execFile);
const KIB_PER_MIB = 1_024;
const BYTES_PER_MIB = 1_024 * 1_024;
const REQUEST_TIMEOUT_MS = 10_000;
/** The sample Gitea server is not a part of WHOOSH. PostgreSQL and the checkouts have series of their own. */
const UNMEASURED_FOLDER = /^(gitea|postgres|work)/;
const SERVICES = ['monitor', 'council', 'composer', 'orchestrator'];
const BACKLOG = SERVICES.flatMap((service) => [
  `(select count(*) from ${service}_inbox where done_at is null)`,
  `(select count(*) from ${service}_outbox where published_at is null)`,
]).join(' + ');

/** Collects the series of a running system: memory and handles of each process, and what PostgreSQL, NATS and the disk hold. */
export class Sampler {
  readonly #series = new Map<string, { readonly atMs: number; readonly value: number }[]>();
  readonly #whoosh: RunningWhoosh;
  readonly #pids = new Map<string, number>();
  /** Processes that ended and started again. A leak that ends in a crash would look flat. */
  readonly restarted: string[] = [];

  readonly activities: Activity[] = [];
  readonly #merged: () => number;
  /** What the activities contain so far: the number of merges, and the sequence of the last report. */
  #counted: { readonly merged: number; readonly report: number } | undefined;

  /** @param merged the number of pull requests that were merged so far */
  constructor(whoosh: RunningWhoosh, merged: () => number) {
    this.#whoosh = whoosh;
    this.#merged = merged;
  }

  get series(): readonly Series[] {
    return [...this.#series].map(([name, samples]) => {
      const [owner, kind] = name.split(' ') as [string, Series['kind']];
      return { owner, kind, samples };
    });
  }

  /** Adds one sample to each series. A process that restarts is missing in this one. */
  async sample(): Promise<void> {
    await Promise.all([
      this.#processes(),
      this.#database(),
      this.#tables(),
      this.#streams(),
      this.#disk(),
      this.#activity(),
    ]);
  }

  #add(owner: string, kind: Series['kind'], value: number): void {
    const name = `${owner} ${kind}`;
    const samples = this.#series.get(name) ?? [];
    samples.push({ atMs: performance.now(), value });
    this.#series.set(name, samples);
  }

  async #processes(): Promise<void> {
    const { supervisor, file } = this.#whoosh.run;
    const { admin } = file();
    for (const { spec, identity } of supervisor.processes) {
      if (identity === undefined || spec.name === 'gitea') continue;
      if ((this.#pids.get(spec.name) ?? identity.pid) !== identity.pid) this.restarted.push(spec.name);
      this.#pids.set(spec.name, identity.pid);
      const status = readFileSync(`/proc/${identity.pid}/status`, 'utf8');
      this.#add(spec.name, 'rss_mb', Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]) / KIB_PER_MIB);
      if (spec.name === 'postgres') await this.#sessions(identity.pid);
      else this.#add(spec.name, 'handles', readdirSync(`/proc/${identity.pid}/fd`).length);
      const url = admin[spec.name];
      if (url === undefined) continue;
      const reply = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
      const heap = /^nodejs_heap_size_used_bytes\S* (\S+)$/m.exec(await reply.text())?.[1];
      if (heap !== undefined) this.#add(spec.name, 'heap_mb', Number(heap) / BYTES_PER_MIB);
    }
  }

  /** Averages, because the number of sessions has a series of its own. */
  async #sessions(server: number): Promise<void> {
    const read = (await processTree(server)).map(async (pid) => ({
      kib: Number(/^RssAnon:\s+(\d+)/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0),
      handles: (await readdir(`/proc/${pid}/fd`)).length,
    }));
    // A session can end meanwhile.
    const all = (await Promise.allSettled(read)).flatMap((one) =>
      one.status === 'fulfilled' ? [one.value] : [],
    );
    const mean = (field: 'kib' | 'handles') => all.reduce((sum, one) => sum + one[field], 0) / all.length;
    this.#add('postgres', 'session_mb', mean('kib') / KIB_PER_MIB);
    this.#add('postgres', 'handles', mean('handles'));
  }

  /** The first call only marks the beginning: earlier reports are from the start of the agents. */
  async #activity(): Promise<void> {
    const before = this.#counted;
    const { rows } = await this.#whoosh.database.query<{ sequence: number; agents: number }>(
      'select stream_sequence::int as sequence, agents_reporting as agents from bar_reports where stream_sequence > $1 order by 1',
      [before?.report ?? 0],
    );
    const merged = this.#merged();
    this.#counted = { merged, report: rows.at(-1)?.sequence ?? before?.report ?? 0 };
    if (before !== undefined)
      this.activities.push({ merged: merged - before.merged, reports: rows.map(({ agents }) => agents) });
  }

  async #database(): Promise<void> {
    const { rows } = await this.#whoosh.database.query<{ connections: number; wal: number; backlog: number }>(
      `select (select count(*)::int from pg_stat_activity where datname = current_database()) as connections,
        (select sum(size)::float from pg_ls_waldir()) as wal, (${BACKLOG})::int as backlog`,
    );
    for (const { connections, wal, backlog } of rows) {
      this.#add('postgres', 'connections', connections);
      this.#add('postgres', 'wal_mb', wal / BYTES_PER_MIB);
      this.#add('services', 'backlog', backlog);
    }
  }

  /** The size includes indexes and dead rows, so it also grows when vacuum does not keep up. */
  async #tables(): Promise<void> {
    const { database } = this.#whoosh;
    const { rows: tables } = await database.query<{ name: string; bytes: number }>(
      'select relname as name, pg_total_relation_size(relid)::float as bytes from pg_stat_user_tables',
    );
    for (const { name, bytes } of tables)
      this.#add(name, RECORD_TABLES.has(name) ? 'records_mb' : 'table_mb', bytes / BYTES_PER_MIB);
    const { rows: counts } = await database.query<{ name: string; count: number }>(
      tables
        .filter(({ name }) => !RECORD_TABLES.has(name))
        .map(({ name }) => `select '${name}' as name, count(*)::int from "${name}"`)
        .join(' union all '),
    );
    for (const { name, count } of counts) this.#add(name, 'rows', count);
  }

  async #streams(): Promise<void> {
    const reply = await this.#whoosh.nats.request('$JS.API.STREAM.LIST', '', { timeout: REQUEST_TIMEOUT_MS });
    const { streams } = reply.json<{ streams: { config: { name: string }; state: { bytes: number } }[] }>();
    for (const { config, state } of streams) this.#add(config.name, 'stream_mb', state.bytes / BYTES_PER_MIB);
  }

  async #disk(): Promise<void> {
    const cwd = this.#whoosh.directory;
    this.#add('agents', 'checkouts', readdirSync(join(cwd, 'work')).length);
    const names = readdirSync(cwd, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !UNMEASURED_FOLDER.test(entry.name))
      .map(({ name }) => name);
    // A file can disappear meanwhile. Then the program prints the sums, and fails.
    const { stdout } = await run('du', ['-sk', ...names], { cwd }).catch(
      (failure: { stdout: string }) => failure,
    );
    for (const [, kib, name = ''] of stdout.matchAll(/^(\d+)\t(.+)$/gm))
      this.#add(name, 'disk_mb', Number(kib) / KIB_PER_MIB);
  }
}
