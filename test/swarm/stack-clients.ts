import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { secretsDirectory, signJwt } from '@whoosh/launcher';
import pg from 'pg';
import { Gitea } from '../main-workflow/gitea.ts';
import { Rest } from '../main-workflow/rest.ts';
import { connectAs, type WhooshClients } from '../main-workflow/running-whoosh.ts';

/** Clients of a stack, with the rights of an administrator. */
export interface StackClients extends WhooshClients, AsyncDisposable {
  /** For the REST API. */
  readonly token: string;
  /** The content of a file in `deploy/secrets`. */
  secret(name: string): Promise<string>;
}

export interface StackAddresses {
  readonly gateway: string;
  readonly gitea: string;
  readonly nats: string;
  readonly database: Pick<pg.PoolConfig, 'host' | 'ssl'>;
  /** The folder with the secrets of the stack. Default: `deploy/secrets`. */
  readonly secrets?: string;
}

const TOKEN_LIFETIME_S = 7_200;
const MS_PER_S = 1_000;
const QUERY_TIMEOUT_MS = 15_000;

export async function connectToStack(addresses: StackAddresses): Promise<StackClients> {
  const { secrets = secretsDirectory } = addresses;
  const secret = async (file: string) => (await readFile(join(secrets, file), 'utf8')).trim();
  const issuedAt = Math.floor(Date.now() / MS_PER_S);
  const token = signJwt(
    await secret('jwt_secret'),
    { user_id: 'test', role: 'admin' },
    { issuedAt, lifetime: TOKEN_LIFETIME_S },
  );
  const database = new pg.Pool({
    ...addresses.database,
    user: 'whoosh',
    database: 'whoosh',
    password: await secret('database_password'),
    max: 2,
    query_timeout: QUERY_TIMEOUT_MS,
  });
  // Without this listener, an error of an idle connection would end the test process.
  database.on('error', () => {});
  const nats = await connectAs('operator', {
    nats: addresses.nats,
    nats_passwords: { operator: await secret('nats_operator') },
  });
  return {
    token,
    secret,
    rest: new Rest(addresses.gateway, token),
    gitea: new Gitea(addresses.gitea, await secret('gitea_dev_token')),
    nats,
    database,
    cluster: process.env['WHOOSH_BACKBEAT_CLUSTER_ID'] || 'chorus-production',
    async [Symbol.asyncDispose]() {
      await nats.close();
      await database.end();
    },
  };
}
