import { existsSync } from 'node:fs';
import { ADMINISTRATOR, DEVELOPER, ensureToken, ensureUser } from './accounts.ts';
import { GiteaApi } from './gitea-api.ts';
import { GiteaDatabase } from './gitea-database.ts';
import { seedSample } from './seed-sample.ts';

export interface SampleOptions {
  /** A running Gitea that has the administrator `operator`. */
  readonly url: string;
  /** Gitea's SQLite file. The caller needs the permission to write to it. */
  readonly databaseFile: string;
  readonly repositoriesDirectory: string;
  /** `operator` and `dev` sign in with it afterwards. */
  readonly password: string;
  /** Each has 40 hexadecimal digits. */
  readonly tokens: { readonly operator: string; readonly dev: string };
  /** The `gitea.json` of an earlier release. When it exists, its content takes the place of the new sample. */
  readonly oldStateFile?: string | undefined;
  readonly print: (line: string) => void;
}

/** The row in Gitea's table `app_state` that says that the sample is complete. */
const MARKER = 'whoosh-sample';

/** Sets the password and the tokens at every call. Creates the content only once, so what people delete stays deleted. */
export async function prepareSample(options: SampleOptions): Promise<void> {
  const { password, tokens, oldStateFile } = options;
  using database = new GiteaDatabase(options.databaseFile);
  const api = new GiteaApi(options.url, tokens.operator);
  ensureToken(database, ADMINISTRATOR, tokens.operator);
  await ensureUser(api, ADMINISTRATOR, password);
  await ensureUser(api, DEVELOPER, password);
  ensureToken(database, DEVELOPER, tokens.dev);
  if (database.all('select 1 from app_state where id = ?', MARKER).length > 0) return;
  if (oldStateFile !== undefined && existsSync(oldStateFile))
    throw new Error(`This version cannot import ${oldStateFile}. The file is unchanged.`);
  await seedSample(api);
  database.insert('app_state', { id: MARKER, revision: 0, content: 'seeded' });
}
