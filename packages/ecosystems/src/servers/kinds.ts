import { MONGODB } from './mongodb.ts';
import { MARIADB, MYSQL } from './mysql.ts';
import { PGVECTOR, POSTGIS, POSTGRES } from './postgres.ts';
import { REDIS, VALKEY } from './redis.ts';
import { type ServerKind } from './server.ts';

export const SERVER_KINDS: readonly ServerKind[] = [
  POSTGRES,
  POSTGIS,
  PGVECTOR,
  MYSQL,
  MARIADB,
  REDIS,
  VALKEY,
  MONGODB,
];

export interface ChosenServer {
  readonly kind: ServerKind;
  readonly version: string;
  /** What runs, such as `PostgreSQL 16`. It also says when that is not what was asked for. */
  readonly description: string;
}

/** Returns undefined unless the text is a known kind with an optional version, such as `postgres:16` or `redis:7-alpine`. */
export function chooseServer(server: string): ChosenServer | undefined {
  const [, name = '', asked] =
    /^([a-z]+)(?::(?:latest|alpine|(?:pg)?(\d{1,4}(?:\.\d{1,4}){0,2})(?:-[\w.-]+)?))?$/.exec(server) ?? [];
  const kind = SERVER_KINDS.find(({ names }) => names.includes(name));
  if (kind === undefined) return undefined;
  const chosen = (version: string, remark = '') => ({
    kind,
    version,
    description: `${kind.title} ${version}${remark}`,
  });
  if (kind.replaces !== undefined)
    return chosen(kind.defaultVersion, ` in place of ${kind.replaces}, which conda-forge lacks`);
  if (asked === undefined) return chosen(kind.defaultVersion);
  const same = kind.versions.findLast(
    (line) => `${line}.`.startsWith(`${asked}.`) || asked.startsWith(`${line}.`),
  );
  if (same !== undefined) return chosen(same);
  // A newer version usually has all features of an older one.
  const newer = kind.versions.find((line) => line.localeCompare(asked, 'en', { numeric: true }) > 0);
  return chosen(
    newer ?? kind.versions.at(-1) ?? kind.defaultVersion,
    `, the nearest to ${asked} that WHOOSH can install`,
  );
}
