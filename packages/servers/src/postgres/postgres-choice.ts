/**
 * Decides which of the found PostgreSQL servers runs. An installed one comes before those that this project downloads,
 * and the build of a distribution before a copy in an npm package. A server reads only the data of its own major version.
 */
import { POSTGRES_MAJOR_MIN } from '@whoosh/lifecycle/config';

/** In the order of preference. */
const ORIGINS = ['installed', 'conda-forge', 'npm'] as const;
export type PostgresOrigin = (typeof ORIGINS)[number];

export interface PostgresVersion {
  readonly major: number;
  readonly minor: number;
}

export interface FoundPostgres {
  /** The folder that contains `postgres` and `initdb`. */
  readonly bin: string;
  readonly version: PostgresVersion;
  readonly origin: PostgresOrigin;
}

/** Reads `18.6`, also in the output of `postgres --version`. Undefined for a beta: later versions cannot read its data. */
export function parsePostgresVersion(text: string): PostgresVersion | undefined {
  const [, major, minor] = /(?<![\w.])(\d+)\.(\d+)/.exec(text) ?? [];
  return major === undefined ? undefined : { major: Number(major), minor: Number(minor) };
}

/** The best server for data of this major version. Without a version, the best one for new data. */
export function choosePostgres(
  found: readonly FoundPostgres[],
  dataMajor: number | undefined,
): FoundPostgres | undefined {
  return found.filter(({ version }) => isVersionUsable(version, dataMajor)).toSorted(byPreference)[0];
}

export function isVersionUsable({ major }: PostgresVersion, dataMajor: number | undefined): boolean {
  return major >= POSTGRES_MAJOR_MIN && (dataMajor === undefined || major === dataMajor);
}

function byPreference(a: FoundPostgres, b: FoundPostgres): number {
  return (
    ORIGINS.indexOf(a.origin) - ORIGINS.indexOf(b.origin) ||
    b.version.major - a.version.major ||
    b.version.minor - a.version.minor
  );
}
