import { randomUUID } from 'node:crypto';
import { readFile, realpath, rename, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import * as z from 'zod';
import { type Cache } from '../cache/cache.ts';
import { staysInside, type Files } from '../isolation/files.ts';
import { createHome } from './home.ts';
import { findProgram } from './programs.ts';
import { type CommandContext, runCommand } from './run-command.ts';

const PYTHON_TIMEOUT_MS = 60_000;
const PIP = '#!/bin/sh\nexec "${0%/*}/python3" -m pip "$@"\n';
/** The operator can choose another default in a version manager, and its shim stays the same. */
const COPY_VALID_MS = 10 * 60_000;
const COPY_FORMAT = 'quoted';
/** With these files, a repository tells a version manager which Python it wants. */
const CHOOSES_VERSION = /^(?:\.python-version|\.tool-versions|\.?mise\b|\.rtx\b|\.config$)/;
/** Python escapes other characters in its scripts. */
const PLAIN_PATH = /^[\w ./@+-]+$/;

/** The files of a new virtual environment. An entry without a text and a link is a folder. */
const Copy = z.object({
  folder: z.string(),
  entries: z.array(z.object({ path: z.string(), text: z.string().optional(), link: z.string().optional() })),
});
type Copy = z.infer<typeof Copy>;

/**
 * Makes `.local` in the home folder a virtual environment that also sees the packages of its Python. So `pip install` writes there, and
 * not into an installation that others use. Returns which Python it is, or an empty text without one.
 *
 * @param place its PATH must not contain `.local/bin`
 */
export async function createPythonLayer(home: string, place: CommandContext, cache: Cache): Promise<string> {
  const { files } = place.isolation;
  const python = findProgram('python3', place.environment['PATH']);
  if (python === undefined) return '';
  const folder = join(home, '.local');
  const mayCopy =
    PLAIN_PATH.test(folder) &&
    (await files.status(folder)) === undefined &&
    !(await files.list(place.folder)).some(({ name }) => CHOOSES_VERSION.test(name));
  const key = [
    COPY_FORMAT,
    place.environment['PATH'],
    await realpath(python),
    (await stat(python)).mtimeMs,
  ].join('\n');
  const file = cache.smallFile('python', key);
  const copy = mayCopy ? ((await readCopy(file)) ?? (await createCopy(file, place))) : undefined;
  if (!(copy !== undefined && (await restore(files, copy, folder))) && !(await create(place))) return '';
  await Promise.all(
    ['pip', 'pip3'].map((name) => files.write(join(folder, 'bin', name), PIP, { mode: 0o755 })),
  );
  const settings = await files.readText(join(folder, 'pyvenv.cfg'));
  return settings?.match(/^(?:home|version) = .*/gm)?.join(', ') ?? '';
}

/** The shim of a version manager fails when the repository wants a version that is not installed. */
async function create(place: CommandContext): Promise<boolean> {
  // A home folder outlives a round, and the next round can have another Python.
  const line =
    'rm -f "$HOME"/.local/bin/python "$HOME"/.local/bin/python3 "$HOME"/.local/bin/python3.*; python3 -m venv --without-pip --system-site-packages "$HOME/.local"';
  return (await runCommand(line, place, PYTHON_TIMEOUT_MS)).exitCode === 0;
}

/** Starting Python through a shim takes as long as all local git commands of a small task. */
async function readCopy(file: string): Promise<Copy | undefined> {
  try {
    if (Date.now() - (await stat(file)).mtimeMs > COPY_VALID_MS) return undefined;
    return Copy.parse(JSON.parse(await readFile(file, 'utf8')));
  } catch {
    return undefined;
  }
}

/** All tasks use the copy, so it is made in an empty folder, where no file of a repository can change it. */
async function createCopy(file: string, place: CommandContext): Promise<Copy | undefined> {
  const { files } = place.isolation;
  // With the space, Python quotes the path, so its scripts also work in other folders that have one.
  const home = `${file} ${randomUUID()}`;
  const folder = join(home, '.local');
  await using resources = new AsyncDisposableStack();
  resources.defer(() => deleteFolder(home));
  resources.use(await place.isolation.openSandbox({ writable: [home] }));
  await createHome(files, home);
  const environment = { ...place.environment, HOME: home, TMPDIR: join(home, 'tmp') };
  if (!(await create({ ...place, folder: home, environment }))) return undefined;
  const entries: Copy['entries'] = [];
  for (const path of (await files.glob(folder, ['**/*'])).filter(staysInside)) {
    const { kind } = (await files.status(join(folder, path))) ?? {};
    if (kind === 'link') entries.push({ path, link: await files.readLink(join(folder, path)) });
    else entries.push({ path, text: await files.readText(join(folder, path)) });
  }
  // Some builds of Python copy their program in place of a link.
  if (entries.some(({ text }) => text?.includes('\0'))) return undefined;
  await writeFile(`${home}.new`, JSON.stringify({ folder, entries }));
  await rename(`${home}.new`, file);
  return { folder, entries };
}

async function restore(files: Files, copy: Copy, folder: string): Promise<boolean> {
  const add = async ({ path, text, link }: Copy['entries'][number]): Promise<void> => {
    const target = join(folder, path);
    if (text !== undefined) return await files.write(target, text.replaceAll(copy.folder, folder));
    await files.makeFolder(link === undefined ? target : join(target, '..'));
    if (link !== undefined) await files.link(target, link);
  };
  // An entry can lie below a link, such as `lib64`.
  for (const entry of copy.entries) await add(entry).catch(() => undefined);
  return await files.exists(join(folder, 'bin/python3'));
}
