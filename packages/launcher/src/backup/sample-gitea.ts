/**
 * Saves and restores the sample Gitea server of `make run-dev`. The archive has the folder of a real Gitea, or the files of
 * the old sample while they are not imported.
 */
import { createReadStream, existsSync } from 'node:fs';
import { cp, glob, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { isSampleComplete } from '@whoosh/sample-gitea';
import {
  copyDatabase,
  findGiteaData,
  giteaFiles,
  type GiteaFiles,
  giveToServer,
  openGiteaData,
  removeGiteaData,
} from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { runProgram, type UnprivilegedUser, unprivilegedUser } from '@whoosh/servers/processes';
import { OLD_SAMPLE_FILE, SAMPLE_FOLDER, SAMPLE_PORT_FILE } from '../run/data-directory.ts';

const OLD_REPOSITORIES = `${OLD_SAMPLE_FILE}.repositories`;
/** Below Gitea's folder `data`. The rest of it holds keys, sessions and caches. */
const STORED_FILES = [
  'lfs',
  'attachments',
  'avatars',
  'repo-avatars',
  'packages',
  'actions_log',
  'actions_artifacts',
];
/** A start creates the sample's tokens again, and the monitor creates its webhooks again. */
const SECRET_TABLES = [
  'access_token',
  'auth_token',
  'two_factor',
  'webhook',
  'hook_task',
  'secret',
  'action_runner_token',
];
const CLONED_PARTS = ['objects', 'refs', 'packed-refs'];

/** False for a run with another Gitea server. */
export function hasSampleGitea(dataDirectory: string): boolean {
  return completeSample(dataDirectory) !== undefined || existsSync(join(dataDirectory, OLD_SAMPLE_FILE));
}

function completeSample(dataDirectory: string): GiteaFiles | undefined {
  const files = findGiteaData(join(dataDirectory, SAMPLE_FOLDER));
  return files !== undefined && isSampleComplete(files.databaseFile) ? files : undefined;
}

/** The server can run meanwhile. */
export async function saveSampleGitea(dataDirectory: string, output: Writable): Promise<void> {
  const copy = await mkdtemp(join(tmpdir(), 'sample-gitea-'));
  try {
    const files = completeSample(dataDirectory);
    if (files === undefined) await copyOldSample(dataDirectory, copy);
    else await copyGitea(files, copy);
    // The port is saved too, because tasks and comments link to it.
    await copyIfPresent(join(dataDirectory, SAMPLE_PORT_FILE), join(copy, SAMPLE_PORT_FILE));
    const archive = join(copy, 'archive');
    await runProgram('tar', ['-cf', archive, '-C', copy, ...(await readdir(copy))]);
    await pipeline(createReadStream(archive), output);
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

/** Replaces the present server, which must not run. The next start imports an old sample. */
export async function restoreSampleGitea(
  dataDirectory: string,
  archive: string,
  print: PrintLine,
): Promise<void> {
  const copy = await mkdtemp(join(dataDirectory, 'restoring-'));
  try {
    // Git refuses the repositories of another user.
    await runProgram('tar', ['-xf', archive, '--no-same-owner', '-C', copy]);
    const folder = join(dataDirectory, SAMPLE_FOLDER);
    await removeGiteaData(folder);
    if (existsSync(join(copy, OLD_SAMPLE_FILE))) await moveOldSampleAside(dataDirectory, print);
    for (const name of await readdir(copy)) {
      if (name !== SAMPLE_FOLDER) await rename(join(copy, name), join(dataDirectory, name));
      else {
        const { directory } = await openGiteaData(folder);
        await cp(join(copy, name), directory, { recursive: true });
        await giveToServer(directory);
      }
    }
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

/** Gitea writes a repository or a file before the row that names it. So the database is copied first. */
async function copyGitea(from: GiteaFiles, parent: string): Promise<void> {
  const to = giteaFiles(join(parent, SAMPLE_FOLDER));
  await mkdir(to.repositoriesDirectory, { recursive: true });
  copyDatabase(from.databaseFile, to.databaseFile);
  deleteSecrets(to.databaseFile);
  await giveToServer(parent);
  const user = await unprivilegedUser();
  for await (const name of glob(['*/*.git', '*/.*.git'], { cwd: from.repositoriesDirectory }))
    await copyRepository(join(from.repositoriesDirectory, name), join(to.repositoriesDirectory, name), user);
  for (const name of STORED_FILES)
    await copyIfPresent(join(from.directory, 'data', name), join(to.directory, 'data', name));
}

function deleteSecrets(databaseFile: string): void {
  using database = new DatabaseSync(databaseFile);
  for (const table of SECRET_TABLES) database.exec(`delete from ${table}`);
  // Without the vacuum, the file would keep the deleted values in its free pages.
  database.exec(`update user set passwd = '', salt = ''; vacuum`);
}

/** Git copies the commits of a repository that changes meanwhile. A copy of their files could lack a part. */
async function copyRepository(from: string, to: string, user?: UnprivilegedUser): Promise<void> {
  const options = { cwd: '/', env: { PATH: process.env['PATH'] }, user };
  await runProgram('git', ['clone', '--quiet', '--mirror', '--no-local', '--template=', from, to], options);
  const filter = (path: string) => !CLONED_PARTS.includes(relative(from, path)) && !path.endsWith('.lock');
  await cp(from, to, { recursive: true, filter });
}

async function copyOldSample(from: string, to: string): Promise<void> {
  const replaced = new Map<string, unknown>([
    ['tokens', []],
    ['hooks', []],
    ['password', ''],
  ]);
  const state = await readFile(join(from, OLD_SAMPLE_FILE), 'utf8');
  const withoutSecrets = JSON.stringify(
    JSON.parse(state, (name, value: unknown) => replaced.get(name) ?? value),
  );
  await writeFile(join(to, OLD_SAMPLE_FILE), withoutSecrets, { mode: 0o600 });
  // The first release has no repositories.
  if (!existsSync(join(from, OLD_REPOSITORIES))) return;
  for (const name of await readdir(join(from, OLD_REPOSITORIES))) {
    const copy = name.endsWith('.git') ? copyRepository : copyIfPresent;
    await copy(join(from, OLD_REPOSITORIES, name), join(to, OLD_REPOSITORIES, name));
  }
}

async function moveOldSampleAside(dataDirectory: string, print: PrintLine): Promise<void> {
  const present = [OLD_SAMPLE_FILE, OLD_REPOSITORIES].filter((name) => existsSync(join(dataDirectory, name)));
  if (present.length === 0) return;
  const aside = await mkdtemp(join(dataDirectory, 'replaced-sample-'));
  for (const name of present) await rename(join(dataDirectory, name), join(aside, name));
  print(`  ! The backup has its own ${OLD_SAMPLE_FILE}. The one that was here is now in ${aside}.`);
}

async function copyIfPresent(from: string, to: string): Promise<void> {
  if (existsSync(from)) await cp(from, to, { recursive: true });
}
