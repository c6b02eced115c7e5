import { type DB } from '@whoosh/db';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { type MonitorSettings } from '../config.ts';
import { type MonitorMetrics } from '../metrics.ts';
import { GiteaClient } from '../gitea/client.ts';
import { type GiteaAccess } from '../gitea/gitea-access.ts';
import { GiteaConnection } from './gitea-connection.ts';
import { GiteaRequests } from '../gitea/requests.ts';

interface Options {
  readonly db: Kysely<DB>;
  readonly settings: MonitorSettings;
  readonly log: Log;
  readonly metrics: MonitorMetrics;
  readonly stopping: AbortSignal;
}

export interface GiteaClients {
  readonly connection: GiteaConnection;
  readonly gitea: GiteaClient;
  /** The second user, who approves pull requests. */
  readonly reviewer: GiteaClient | undefined;
  /** All tokens and secrets that must never be in a file. */
  readonly tokens: () => readonly string[];
}

export function openGiteaClients({ db, settings, log, metrics, stopping }: Options): GiteaClients {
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
