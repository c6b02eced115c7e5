/** The data folder of a Gitea on this machine, and how the program is run in it. */
import { createHash, pbkdf2Sync, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { copyFile, mkdtemp, realpath, rename, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { withFileLock } from '../files/file-lock.ts';
import { cacheDirectory } from '../paths.ts';
import { withProgress } from '../messages/progress.ts';
import {
  reachableDataDirectory,
  removeDataDirectory,
  substituteDirectory,
} from '../files/reachable-folders.ts';
import { runProgram } from '../processes/run-program.ts';
import { unprivilegedUser } from '../system/unprivileged-user.ts';
import { appIni, type GiteaFiles, type GiteaSettings } from './app-ini.ts';
import { giteaBinary } from './gitea-binary.ts';
import { STEP_MS_MAX } from '../limits.ts';

export const ADMIN_LOGIN = 'operator';
/** One round of PBKDF2, which is enough for a generated password. Gitea's default takes 50,000. */
export const CHEAP_PASSWORD_HASH = 'pbkdf2$1$50';
const DATABASE_BUSY_TIMEOUT_MS = 20_000;

/** Creates the folder. It is another one than `wished` when the server's user cannot reach that. */
export async function openGiteaData(wished: string): Promise<GiteaFiles> {
  return giteaFiles(await reachableDataDirectory('gitea', wished, await unprivilegedUser()));
}

/** Undefined when no server has stored data for this folder. */
export function findGiteaData(wished: string): GiteaFiles | undefined {
  return [wished, substituteDirectory('gitea', wished)]
    .map(giteaFiles)
    .find(({ databaseFile }) => existsSync(databaseFile));
}

export function giteaFiles(directory: string): GiteaFiles {
  return {
    directory,
    databaseFile: join(directory, 'gitea.db'),
    repositoriesDirectory: join(directory, 'repositories'),
  };
}

/** Deletes the data of a stopped server. */
export async function removeGiteaData(directory: string): Promise<void> {
  await removeDataDirectory('gitea', directory);
}

export interface GiteaProgram {
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** Writes app.ini. A subcommand must follow the returned arguments. */
export async function configureGitea(
  files: GiteaFiles,
  port: number,
  settings?: GiteaSettings,
): Promise<GiteaProgram> {
  const file = await giteaBinary();
  const configuration = join(files.directory, 'app.ini');
  await writeFile(configuration, appIni(files, port, settings), { mode: 0o600 });
  await giveToServer(configuration);
  // A Gitea from conda-forge has a git beside it, for machines that have none.
  const path = [process.env['PATH'], dirname(await realpath(file).catch(() => file))].join(delimiter);
  return {
    file,
    args: ['--config', configuration],
    cwd: files.directory,
    env: { PATH: path, HOME: files.directory },
  };
}

/** Gives a new data folder a database with the administrator. */
export async function ensureDatabase({ databaseFile }: GiteaFiles): Promise<void> {
  if (existsSync(databaseFile)) return;
  const unfinished = `${databaseFile}.new`;
  await copyFile(await templateDatabase(), unfinished);
  await giveToServer(unfinished);
  await rename(unfinished, databaseFile);
}

/** Writes the row itself, because Gitea's command would show the password in the process list. */
export function setAdminPassword({ databaseFile }: GiteaFiles, password: string): void {
  const salt = randomBytes(16);
  const hash = pbkdf2Sync(password, salt, 1, 50, 'sha256');
  using database = new DatabaseSync(databaseFile, { timeout: DATABASE_BUSY_TIMEOUT_MS });
  database
    .prepare('update user set passwd = ?, salt = ?, passwd_hash_algo = ? where lower_name = ?')
    .run(hash.toString('hex'), salt.toString('hex'), CHEAP_PASSWORD_HASH, ADMIN_LOGIN);
}

/** Creating the tables takes seconds of processor time, so it is done once for each Gitea program. */
async function templateDatabase(): Promise<string> {
  const binary = await giteaBinary();
  const { size, mtimeMs } = await stat(binary);
  const key = createHash('sha256').update(`${binary} ${size} ${mtimeMs}`).digest('hex').slice(0, 16);
  const template = join(cacheDirectory, `gitea-template-${key}.db`);
  if (existsSync(template)) return template;
  await withFileLock(`${template}.lock`, async () => {
    if (!existsSync(template))
      await withProgress("creating Gitea's database", () => createTemplate(template));
  });
  return template;
}

async function createTemplate(template: string): Promise<void> {
  const scratch = await mkdtemp(join(tmpdir(), 'whoosh-gitea-'));
  try {
    const files = await openGiteaData(scratch);
    const { file, args, cwd, env } = await configureGitea(files, 0);
    const options = { cwd, env, user: await unprivilegedUser(), timeoutMs: STEP_MS_MAX };
    await runProgram(file, [...args, 'migrate'], options);
    const account = ['--username', ADMIN_LOGIN, '--email', `${ADMIN_LOGIN}@example.com`, '--admin'];
    const password = ['--random-password', '--must-change-password=false'];
    await runProgram(file, [...args, 'admin', 'user', 'create', ...account, ...password], options);
    const unfinished = `${template}.${process.pid}`;
    copyDatabase(files.databaseFile, unfinished);
    await rename(unfinished, template);
  } finally {
    await removeGiteaData(scratch);
  }
}

/** The copy is one file and is consistent, even while the server writes. */
export function copyDatabase(from: string, to: string): void {
  using database = new DatabaseSync(from, { timeout: DATABASE_BUSY_TIMEOUT_MS });
  database.prepare('vacuum into ?').run(to);
}

/** Includes everything in a folder. */
export async function giveToServer(path: string): Promise<void> {
  const user = await unprivilegedUser();
  if (user !== undefined) await runProgram('chown', ['-hR', `${user.uid}:${user.gid}`, path]);
}
