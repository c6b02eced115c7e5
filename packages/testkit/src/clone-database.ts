import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { inject } from 'vitest';
import { timed } from './time-use.ts';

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
  await timed('database', () => asAdmin(adminUrl, `create database ${name} template ${template}`));
  const url = new URL(adminUrl);
  url.pathname = name;
  return {
    name,
    url: url.href,
    [Symbol.asyncDispose]: () =>
      timed('database', () => asAdmin(adminUrl, `drop database if exists ${name} with (force)`)),
  };
}

async function asAdmin(url: string, statement: string): Promise<void> {
  const client = new pg.Client(url);
  await client.connect();
  try {
    await client.query(statement);
  } finally {
    await client.end();
  }
}
