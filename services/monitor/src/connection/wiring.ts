import { gitea as contract } from '@whoosh/contracts';
import { untilAvailable } from '@whoosh/db';
import { type MonitorSettings } from '../config.ts';
import { GiteaClient } from '../gitea/client.ts';
import { type GiteaAccess } from '../gitea/gitea-access.ts';
import { GiteaRequests } from '../gitea/requests.ts';
import { RepositoryStore } from '../repositories/store.ts';
import { type Service } from '../shared/service.ts';
import { getConnection, readCredentials, setConnection } from './calls.ts';
import { GiteaConnection } from './gitea-connection.ts';

export interface GiteaClients {
  readonly connection: GiteaConnection;
  readonly gitea: GiteaClient;
  /** The second user, who approves pull requests. */
  readonly reviewer: GiteaClient | undefined;
  /** All tokens and secrets that must never be in a file. */
  readonly tokens: () => readonly string[];
}

export async function wireConnection(
  { bus, db, clock, log, metrics, stopping }: Service,
  settings: Pick<MonitorSettings, 'gitea' | 'webhook'>,
): Promise<GiteaClients> {
  const { access: fromEnvironment, secretKeys, reviewerToken, ...limits } = settings.gitea;
  const connection = new GiteaConnection({ db, log, fromEnvironment, secretKeys });
  const client = (access: { readonly current: GiteaAccess | undefined }): GiteaClient =>
    new GiteaClient(
      new GiteaRequests({
        ...limits,
        access,
        log,
        stopping,
        requests: metrics.giteaRequests,
        seconds: metrics.giteaSeconds,
      }),
    );
  const reviewer = reviewerToken && {
    get current() {
      return connection.current && { ...connection.current, token: reviewerToken };
    },
  };
  await untilAvailable(() => connection.reload(), stopping);
  const calls = {
    db,
    log,
    clock,
    connection,
    repositories: new RepositoryStore(),
    webhook: settings.webhook,
  };
  bus.serve(contract.getConnection, getConnection(calls));
  bus.serve(contract.setConnection, setConnection(calls));
  bus.serve(contract.readCredentials, readCredentials(calls));
  return {
    connection,
    gitea: client(connection),
    reviewer: reviewer && client(reviewer),
    tokens: () =>
      [connection.current?.token, reviewerToken, settings.webhook?.secret].flatMap(
        (secret) => secret?.reveal() ?? [],
      ),
  };
}
