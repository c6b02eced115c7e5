/** The calls about the connection to Gitea. */
import { type CallContext } from '@whoosh/bus';
import { Secret } from '@whoosh/config';
import {
  CallError,
  type gitea as contract,
  principalName,
  type ReplyOf,
  type RequestOf,
} from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { isDependencyUnavailable } from '@whoosh/failures';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { type MonitorSettings } from '../config.ts';
import { RIGHTS, rightProblem } from './domain/token-rights.ts';
import { type GiteaAccess } from '../gitea/gitea-access.ts';
import { type GiteaConnection } from './gitea-connection.ts';
import { GiteaClient } from '../gitea/client.ts';
import { GiteaError } from '../gitea/gitea-error.ts';
import { GiteaRequests } from '../gitea/requests.ts';
import { type RepositoryStore } from '../repositories/store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly log: Log;
  readonly clock: Clock;
  readonly connection: GiteaConnection;
  readonly repositories: RepositoryStore;
  readonly webhook: MonitorSettings['webhook'];
}

/** Shorter than the deadline of a call, so that the caller gets the reason. */
const TIMEOUT_MS = 3_500;

export function getConnection(deps: Dependencies) {
  return async (_request: unknown, ctx: CallContext): Promise<contract.GiteaConnectionView> => {
    await deps.connection.reload();
    const { current } = deps.connection;
    if (current === undefined) return view(deps, { user: null, checks: [] });
    const rights = checkRights(requestsTo(current, deps.log), ctx);
    return view(deps, await rights.catch(withoutRights));
  };
}

/** Stores the connection only when Gitea accepts the token. Missing rights are in the reply. */
export function setConnection(deps: Dependencies) {
  const { connection, clock, log } = deps;
  return async (
    { base_url: baseUrl, token }: RequestOf<typeof contract.setConnection>,
    ctx: CallContext,
  ): Promise<contract.GiteaConnectionView> => {
    if (connection.changeProblem !== undefined) {
      throw new CallError('failed_precondition', connection.changeProblem);
    }
    const access = { baseUrl: baseUrl.replace(/\/+$/, ''), token: new Secret(token) };
    const checkingRights = checkRights(requestsTo(access, log), ctx);
    const checkingServer = checkServer(deps, access, ctx);
    // At the same time, because the caller waits only seconds.
    await Promise.allSettled([checkingRights, checkingServer]);
    // The rights first: where no Gitea answers, they have the reason, and the other check only misses a repository.
    const rights = await checkingRights;
    await checkingServer;
    const by = principalName(ctx);
    await connection.save(access, by, clock.now());
    log.info({ by, address: access.baseUrl }, 'gitea connection changed');
    return view(deps, rights);
  };
}

export function readCredentials({ connection }: Pick<Dependencies, 'connection'>) {
  return async (): Promise<ReplyOf<typeof contract.readCredentials>> => {
    await connection.reload();
    const { current } = connection;
    if (current === undefined) {
      throw new CallError(
        'disabled',
        'WHOOSH is not connected to Gitea. Connect it on the page, under "repositories".',
      );
    }
    return { base_url: current.baseUrl, token: current.token.reveal() };
  };
}

function requestsTo(access: GiteaAccess, log: Log): GiteaRequests {
  return new GiteaRequests({
    access: { current: access },
    retriesMax: 0,
    retryDelayMs: 0,
    debugUrls: false,
    log,
  });
}

/** Repositories of another server have the same ids, so their tasks would get mixed up. */
async function checkServer(
  { db, log, repositories }: Dependencies,
  access: GiteaAccess,
  ctx: CallContext,
): Promise<void> {
  const client = new GiteaClient(requestsTo(access, log), {
    signal: ctx.signal,
    retriesMax: 0,
    timeoutMs: TIMEOUT_MS,
  });
  const [known] = await repositories.monitored(db);
  if (known === undefined) {
    await client.ownUser();
    return;
  }
  const found = await client.repository(known.giteaId).catch((error: unknown) => {
    if (error instanceof GiteaError && error.status === 404) return undefined;
    throw error;
  });
  if (found?.full_name === known.fullName) return;
  throw new CallError(
    'failed_precondition',
    `WHOOSH has tasks of ${known.fullName}, and this user does not find it in ${access.baseUrl}. Give the user access to it. For another Gitea server, start WHOOSH with an empty database.`,
  );
}

type Rights = Pick<contract.GiteaConnectionView, 'user' | 'checks'>;

async function view(
  { db, connection, webhook }: Dependencies,
  rights: Rights,
): Promise<contract.GiteaConnectionView> {
  const received = await db
    .selectFrom('monitor_inbox')
    .select((select) => select.fn.max('received_at').as('at'))
    .where('consumer', '=', 'monitor-inbox')
    .executeTakeFirst();
  return {
    source: connection.source,
    base_url: connection.current?.baseUrl ?? null,
    ...rights,
    change_problem: connection.changeProblem ?? null,
    webhook_url: webhook?.url ?? null,
    webhook_received_at: received?.at?.toISOString() ?? null,
  };
}

/** The view of a connection that does not work at all. */
function withoutRights(error: unknown): Rights {
  if (!(error instanceof GiteaError)) throw error;
  return {
    user: null,
    checks: [{ name: 'Use Gitea', problem: error.message, is_token_rejected: isTokenRejected(error) }],
  };
}

function isTokenRejected({ code }: GiteaError): boolean {
  return code === 'permission_denied';
}

/** Throws when the server or the whole token does not work. */
async function checkRights(requests: GiteaRequests, { signal }: CallContext): Promise<Rights> {
  let user: string | null = null;
  const checks = RIGHTS.map(async (right): Promise<contract.GiteaCheck> => {
    const { name, method, path, isOptional = false } = right;
    const check = { name, is_optional: isOptional };
    try {
      const { data } = await requests.send(method, path, method === 'POST' ? {} : undefined, {
        signal,
        timeoutMs: TIMEOUT_MS,
      });
      if (path === '/user') user = (data as { login: string }).login;
      return { ...check, problem: null };
    } catch (error) {
      if (!(error instanceof GiteaError)) throw error;
      // Then all others fail too.
      if (path === '/user' && isDependencyUnavailable(error)) throw error;
      const problem = rightProblem(right, error.status, error.message) ?? null;
      return { ...check, problem, is_token_rejected: isTokenRejected(error) };
    }
  });
  return { checks: await Promise.all(checks), user };
}
