import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { inject } from 'vitest';
import { timed } from './time-use.ts';

let admin: pg.Pool | undefined;

export interface TestDatabase extends AsyncDisposable {
  readonly url: string;
  readonly name: string;
}

/**
 * Creates a migrated database for one test, as a copy of the run's template. This takes some tens of
 * milliseconds. Dispose drops it, even if it has open connections. `empty` creates one without tables, for
 * tests of the migrations. Needs the global setup of this package.
 */
export async function cloneDatabase({ empty = false }: { empty?: boolean } = {}): Promise<TestDatabase> {
  const adminUrl = inject('postgresUrl');
  const name = `test_${randomBytes(6).toString('hex')}`;
  const template = empty ? 'template0' : inject('postgresTemplate');
  const pool = (admin ??= openAdmin(adminUrl));
  const run = async (statement: string) => void (await timed('database', () => pool.query(statement)));
  // The default strategy would write each page to the log too.
  await run(`create database ${name} template ${template} strategy file_copy`);
  const url = new URL(adminUrl);
  url.pathname = name;
  return {
    name,
    url: url.href,
    [Symbol.asyncDispose]: () => run(`drop database if exists ${name} with (force)`),
  };
}

/** A new session has to fill its caches first, so a worker keeps its sessions for the next test. */
function openAdmin(connectionString: string): pg.Pool {
  // Without this listener, an error of an idle connection would end the worker.
  return new pg.Pool({ connectionString, allowExitOnIdle: true }).on('error', () => {});
}
