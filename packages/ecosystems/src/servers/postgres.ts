import {
  firstValue,
  printLines,
  sameNames,
  type ServerCommands,
  type ServerKind,
  type ServerSettings,
  withIpv6,
} from './server.ts';

const ADMIN = 'postgres';
const FIRST_WITH_ICU = 17;
/** Older packages of conda-forge can lack this dependency. */
const FIRST_WITH_TIME_ZONES = 14;
const OPTIONS =
  '-c fsync=off -c synchronous_commit=off -c full_page_writes=off -c dynamic_shared_memory_type=mmap';
const RUN = `exec postgres -D {data}/db -p {port} -k {data} -h 127.0.0.1${withIpv6(',::1')} ${OPTIONS}`;
const READY = `pg_isready -h {data} -p {port} -U ${ADMIN}`;
/** A setting that waits for a restart has an error. So has the one that `OPTIONS` overrides. */
const COUNT_RESTART_OBSTACLES = `SELECT count(*) FROM (
  SELECT FROM pg_stat_activity WHERE client_port IS NOT NULL AND pid <> pg_backend_pid()
  UNION ALL SELECT FROM pg_tablespace WHERE pg_tablespace_location(oid) <> ''
  UNION ALL SELECT FROM pg_file_settings WHERE error IS NOT NULL AND name IS DISTINCT FROM 'dynamic_shared_memory_type') AS obstacles`;

const name = (text: string) => `"${text.replaceAll('"', '""')}"`;
const string = (text: string) => `'${text.replaceAll("'", "''")}'`;

function commands(settings: ServerSettings, version: string, extension?: string): ServerCommands {
  const { user = ADMIN, password, database = user, root_password: rootPassword = password } = settings;
  const statements = [
    ...(user === ADMIN ? [] : [`CREATE ROLE ${name(user)} SUPERUSER CREATEDB CREATEROLE REPLICATION LOGIN`]),
    ...(rootPassword ? [`ALTER ROLE ${ADMIN} PASSWORD ${string(rootPassword)}`] : []),
    ...(password ? [`ALTER ROLE ${name(user)} PASSWORD ${string(password)}`] : []),
    ...([ADMIN, 'template1'].includes(database)
      ? []
      : [`CREATE DATABASE ${name(database)} OWNER ${name(user)}`]),
  ];
  const execute = (lines: readonly string[], inDatabase: string, isStrict = true) =>
    `${printLines(lines)} | postgres --single -D {data}/db ${OPTIONS} -c exit_on_error=${isStrict} -- "$(${printLines([inDatabase])})" >/dev/null`;
  // The image sorts by en_US, which few machines have. ICU comes nearest.
  const icu = Number(version) >= FIRST_WITH_ICU ? ' --locale-provider=icu --icu-locale=en-US' : '';
  const locale = `$(locale -a | grep -iEm1 '^en_US.utf-?8$' || echo "$(locale -a | grep -iEm1 '^C.utf-?8$' || echo C)${icu}")`;
  return {
    run: [
      `TZ=UTC initdb -D {data}/db -N -U ${ADMIN} -E UTF8 --locale=${locale} --auth-local=trust --auth-host=${password ? 'md5' : 'trust'} >/dev/null`,
      execute(statements, ADMIN),
      // A strict run also ends at errors that the extension's script catches. So it only confirms the result.
      ...(extension === undefined
        ? []
        : [false, true].map((isStrict) =>
            execute([`CREATE EXTENSION IF NOT EXISTS ${extension}`], database, isStrict),
          )),
      RUN,
    ].join(' && '),
    ready: READY,
  };
}

export const POSTGRES: ServerKind = {
  names: ['postgres', 'postgresql'],
  title: 'PostgreSQL',
  port: 5432,
  versions: ['10', '11', '12', '13', '14', '15', '16', '17', '18'],
  defaultVersion: '18',
  settings: ['user', 'password', 'database', 'root_password'],
  words: /postg|pgsql|psql|(?:^|_)pg/i,
  clients: sameNames(
    'psql createdb dropdb createuser dropuser pg_dump pg_dumpall pg_restore pg_isready pgbench vacuumdb reindexdb',
  ),
  images: /(?:^|\/)(?:postgres(?:ql)?|pgautoupgrade)$/,
  packages: (version) => [
    `postgresql=${version}`,
    ...(Number(version) < FIRST_WITH_TIME_ZONES ? ['tzdata'] : []),
  ],
  commands,
  restart: () => ({
    check: `psql -XAtw -h {data} -p {port} -U ${ADMIN} -c "${COUNT_RESTART_OBSTACLES}" | grep -qx 0`,
    // The copy of a running server would need a recovery, which advances sequences and empties unlogged tables.
    stop: 'pg_ctl stop -D {data}/db -m fast',
    run: RUN,
    ready: READY,
  }),
  clientVariables: ({ user = ADMIN, password, database = user }, { port }) => ({
    PGHOST: 'localhost',
    PGPORT: String(port),
    PGUSER: user,
    PGDATABASE: database,
    ...(password && { PGPASSWORD: password }),
  }),
  sqlClient: () => 'psql --quiet',
  readContainer(env, option) {
    const read = (...names: string[]) => firstValue(env, ['POSTGRES', 'POSTGRESQL'], ...names);
    const user = read('USER', 'USERNAME') ?? ADMIN;
    return {
      user,
      password: read('HOST_AUTH_METHOD') === 'trust' ? undefined : read('PASSWORD', 'PASS'),
      database: read('DB', 'DATABASE', 'DBNAME') ?? user,
      root_password: read('POSTGRES_PASSWORD'),
      port: option('-p') ?? option('--port') ?? option('port') ?? env['PGPORT'] ?? read('PORT_NUMBER'),
    };
  },
};

/** The version is that of PostgreSQL, as in the tags of the image. */
export const POSTGIS: ServerKind = {
  ...POSTGRES,
  names: ['postgis'],
  title: 'PostGIS on PostgreSQL',
  versions: ['14', '15', '16', '17', '18'],
  images: /(?:^|\/)postgis$/,
  packages: (version) => [...POSTGRES.packages(version), 'postgis'],
  commands: (settings, version) => commands(settings, version, 'postgis'),
};

export const PGVECTOR: ServerKind = {
  ...POSTGRES,
  names: ['pgvector'],
  title: 'pgvector on PostgreSQL',
  versions: ['15', '16', '17', '18'],
  images: /(?:^|\/)pgvector$/,
  versionInTag: /pg(\d{1,4})/,
  packages: (version) => [...POSTGRES.packages(version), 'pgvector'],
};
