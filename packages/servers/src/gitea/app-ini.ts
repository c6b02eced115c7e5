/** The configuration of a Gitea on this machine. */
import { basename } from 'node:path';

/** Sections and keys of app.ini. The section '' holds the keys before the first section. */
export type GiteaSettings = Readonly<Record<string, Readonly<Record<string, string | number | boolean>>>>;

export interface GiteaFiles {
  readonly directory: string;
  readonly databaseFile: string;
  readonly repositoriesDirectory: string;
}

/** The text of app.ini. A key of `overrides` replaces the default of that key only. */
export function appIni(files: GiteaFiles, port: number, overrides: GiteaSettings = {}): string {
  const defaults = defaultSettings(files, port);
  return Object.keys({ ...defaults, ...overrides })
    .flatMap((section) => [
      section === '' ? '' : `[${section}]`,
      // Without the quotes, a # or ; in a path would begin a comment.
      ...Object.entries({ ...defaults[section], ...overrides[section] }).map(
        ([key, value]) => `${key} = """${value}"""`,
      ),
    ])
    .join('\n')
    .concat('\n');
}

function defaultSettings(files: GiteaFiles, port: number): GiteaSettings {
  return {
    '': { RUN_MODE: 'prod', WORK_PATH: files.directory },
    server: {
      HTTP_ADDR: '127.0.0.1',
      HTTP_PORT: port,
      ROOT_URL: `http://127.0.0.1:${port}/`,
      // Git hooks call the server at this address. The default is localhost, which may resolve to ::1.
      LOCAL_ROOT_URL: `http://127.0.0.1:${port}/`,
      DISABLE_SSH: true,
      OFFLINE_MODE: true,
      LFS_START_SERVER: true,
      // An open browser tab holds a request, for which a stop would wait a minute.
      GRACEFUL_HAMMER_TIME: '2s',
    },
    database: {
      DB_TYPE: 'sqlite3',
      // The path becomes part of a URI, in which a # or ? of a folder's name would end it. The server runs in its folder.
      PATH: basename(files.databaseFile),
      SQLITE_JOURNAL_MODE: 'WAL',
      SQLITE_TIMEOUT: 20_000,
    },
    repository: { ROOT: files.repositoriesDirectory, DEFAULT_BRANCH: 'main' },
    security: { INSTALL_LOCK: true },
    // The default needs an RSA key, which takes seconds to generate.
    oauth2: { JWT_SIGNING_ALGORITHM: 'ES256' },
    service: { DISABLE_REGISTRATION: true },
    webhook: { ALLOWED_HOST_LIST: 'loopback' },
    actions: { ENABLED: true },
    picture: { DISABLE_GRAVATAR: true, ENABLE_FEDERATED_AVATAR: false },
    indexer: { ISSUE_INDEXER_TYPE: 'db' },
    // The default queue is polled, which delays each webhook and each check of a pull request by up to 2 s.
    queue: { TYPE: 'channel', LENGTH: 10_000 },
    'cron.update_checker': { ENABLED: false },
    log: { MODE: 'console', LEVEL: 'Warn', 'logger.router.MODE': '' },
    'log.console': { COLORIZE: false },
  };
}
