/** A WHOOSH whose statements, messages, requests to Gitea and git processes are counted from outside. */
import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generatedPassword, removeEmbeddedPostgresData, startEmbeddedPostgres } from '@whoosh/servers';
import pg from 'pg';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { processorSeconds } from './processor-time.ts';

const SERVICES = ['gateway', 'monitor', 'composer', 'council', 'orchestrator'];
/** The name of the connection that counts. */
const OBSERVER = 'observer';

/** Counts by what was counted, such as the text of a statement. */
export type Tally = ReadonlyMap<string, number>;

export const KINDS = ['statements', 'commits', 'events', 'calls', 'giteaRequests', 'gitProcesses'] as const;
export type Counts = Readonly<Record<(typeof KINDS)[number] | 'processorSeconds', Tally>>;

export interface CountedWhoosh extends AsyncDisposable {
  readonly whoosh: RunningWhoosh;
  /** Its statements are not counted. */
  readonly database: pg.Client;
  /** Since the start. `commits` are the transactions that wrote. */
  counts(): Promise<Counts>;
}

export async function startCountedWhoosh(env: Readonly<Record<string, string>> = {}): Promise<CountedWhoosh> {
  await using resources = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-counts-'));
  resources.defer(() => rm(folder, { recursive: true, force: true }));
  await chmod(folder, 0o755);
  const dataDir = join(folder, 'postgres');
  resources.defer(() => removeEmbeddedPostgresData(dataDir));
  const output: Buffer[] = [];
  const onOutput = (chunk: Buffer) => void output.push(chunk);
  const { url, process: server } = resources.use(
    await startEmbeddedPostgres({ dataDir, user: 'whoosh', password: generatedPassword(), onOutput }),
  );
  const database = new pg.Client({ connectionString: url, application_name: OBSERVER });
  await database.connect();
  resources.defer(() => database.end());
  const gitLog = await wrapGit(folder);
  const whoosh = resources.use(
    await startWhoosh({
      env: { WHOOSH_DATABASE_URL: url, PATH: `${folder}:${process.env['PATH']}`, ...env },
      hasGiteaProxy: true,
    }),
  );
  await database.query(`alter system set log_line_prefix = '<%a> '`);
  await database.query(`alter system set log_statement = 'all'`);
  await database.query('alter system set log_parameter_max_length = 0');
  await database.query('select pg_reload_conf()');
  const owned = resources.move();
  return {
    whoosh,
    database,
    async counts() {
      const { supervisor: _, ...pids } = whoosh.run.file().pids;
      return {
        processorSeconds: processorSeconds({ ...pids, postgres: server.pid }),
        statements: tally(statementsIn(Buffer.concat(output).toString())),
        commits: await commits(database),
        events: await events(database),
        calls: await calls(whoosh),
        giteaRequests: tally(
          whoosh.giteaProxy().requests.map((line) => line.replaceAll(/\b[\da-f]*\d[\da-f]*\b/g, 'N')),
        ),
        gitProcesses: tally((await readFile(gitLog, 'utf8')).split('\n').filter(Boolean)),
      };
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

function tally(names: readonly string[]): Tally {
  return new Map([...Map.groupBy(names, (name) => name)].map(([name, all]) => [name, all.length]));
}

function statementsIn(log: string): string[] {
  return [...log.matchAll(/^<([^>]*)> LOG: {2}(?:statement|execute [^:]*): (.*(?:\n\t.*)*)/gm)]
    .filter(([, client]) => client !== OBSERVER)
    .map(([, client, text = '']) => `${client}: ${text.replaceAll(/\s+/g, ' ').replaceAll('"', '')}`);
}

async function commits(database: pg.Client): Promise<Tally> {
  const { rows } = await database.query<{ id: string }>(
    'select pg_snapshot_xmax(pg_current_snapshot()) as id',
  );
  return new Map([['all', Number(rows[0]?.id)]]);
}

async function events(database: pg.Client): Promise<Tally> {
  const { rows } = await database.query<{ subject: string }>(
    SERVICES.slice(1)
      .map((service) => `select subject from ${service}_outbox`)
      .join(' union all '),
  );
  return tally(rows.map(({ subject }) => subject.replace(/\.[^.]+$/, '')));
}

async function calls(whoosh: RunningWhoosh): Promise<Tally> {
  const found = new Map<string, number>();
  for (const service of SERVICES) {
    const metrics = await (await fetch(`${whoosh.run.file().admin[service]}/metrics`)).text();
    for (const [, call, count] of metrics.matchAll(
      /bus_call_duration_seconds_count\{.*?call="([^"]*)".*\} (\d+)/g,
    )) {
      const name = `${service} → ${call}`;
      found.set(name, (found.get(name) ?? 0) + Number(count));
    }
  }
  return found;
}

/** Writes a program `git` that notes the command of each call from WHOOSH, and returns the file with the notes. */
async function wrapGit(folder: string): Promise<string> {
  const git = execFileSync('sh', ['-c', 'command -v git'], { encoding: 'utf8' }).trim();
  const log = join(folder, 'git.log');
  await writeFile(log, '');
  await chmod(log, 0o666);
  const script = `#!/bin/sh
for word; do case $word in -*|*=*|*/*) ;; *) break ;; esac; done
[ -n "$GITEA_WORK_DIR$GIT_EXEC_PATH" ] || echo "$word" >> '${log}'
exec '${git}' "$@"
`;
  await writeFile(join(folder, 'git'), script, { mode: 0o755 });
  return log;
}
