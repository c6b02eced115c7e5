import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import * as z from 'zod';
import { type Cache } from '../cache/cache.ts';
import { findProgram } from './programs.ts';
import { type CommandPlace, runCommand } from './run-command.ts';

const PYTHON_TIMEOUT_MS = 60_000;
const PIP = '#!/bin/sh\nexec "${0%/*}/python3" -m pip "$@"\n';
/** The operator can choose another default in a version manager, and its shim stays the same. */
const COPY_VALID_MS = 10 * 60_000;
/** With these files, a repository tells a version manager which Python it wants. */
const CHOOSES_VERSION = /^(?:\.python-version|\.tool-versions|\.?mise\b|\.rtx\b|\.config$)/;
/** Python quotes other paths in its scripts. */
const PLAIN_PATH = /^[\w./@+-]+$/;

/** The files of a new virtual environment. An entry without a text and a link is a folder. */
const Copy = z.object({
  folder: z.string(),
  entries: z.array(z.object({ path: z.string(), text: z.string().optional(), link: z.string().optional() })),
});

/**
 * Makes `.local` in the home folder a virtual environment that also sees the packages of its Python. So `pip install` writes there, and
 * not into an installation that others use. Returns which Python it is, or an empty text without one.
 *
 * @param place its PATH must not contain `.local/bin`
 */
export async function createPythonLayer(home: string, place: CommandPlace, cache: Cache): Promise<string> {
  const python = findProgram('python3', place.environment['PATH']);
  if (python === undefined) return '';
  const folder = join(home, '.local');
  const mayCopy =
    PLAIN_PATH.test(folder) &&
    !fs.existsSync(folder) &&
    !fs.readdirSync(place.folder).some((name) => CHOOSES_VERSION.test(name));
  const key = [place.environment['PATH'], fs.realpathSync(python), fs.statSync(python).mtimeMs].join('\n');
  const copy = mayCopy ? cache.smallFile('python', key) : undefined;
  if (copy === undefined || !restore(copy, folder)) {
    // A home folder outlives a round, and the next round can have another Python.
    const line =
      'rm -f "$HOME"/.local/bin/python "$HOME"/.local/bin/python3 "$HOME"/.local/bin/python3.*; python3 -m venv --without-pip --system-site-packages "$HOME/.local"';
    const { exitCode } = await runCommand(line, place, PYTHON_TIMEOUT_MS);
    // The shim of a version manager fails when the repository wants a version that is not installed.
    if (exitCode !== 0) return '';
    if (copy !== undefined) save(folder, copy);
  }
  for (const name of ['pip', 'pip3']) fs.writeFileSync(join(folder, 'bin', name), PIP, { mode: 0o755 });
  const settings = fs.readFileSync(join(folder, 'pyvenv.cfg'), 'utf8');
  return settings.match(/^(?:home|version) = .*/gm)?.join(', ') ?? '';
}

/** Starting Python through a shim takes as long as all local git commands of a small task. */
function restore(file: string, folder: string): boolean {
  try {
    if (Date.now() - fs.statSync(file).mtimeMs > COPY_VALID_MS) return false;
    const copy = Copy.parse(JSON.parse(fs.readFileSync(file, 'utf8')));
    for (const { path, text, link } of copy.entries) {
      const target = join(folder, path);
      fs.mkdirSync((text ?? link) === undefined ? target : dirname(target), { recursive: true });
      if (link !== undefined) fs.symlinkSync(link, target);
      if (text !== undefined) fs.writeFileSync(target, text.replaceAll(copy.folder, folder));
    }
    return fs.existsSync(join(folder, 'bin/python3'));
  } catch {
    return false;
  }
}

function save(folder: string, file: string): void {
  try {
    const entries = fs.globSync('**/*', { cwd: folder, withFileTypes: true }).map((entry) => {
      const path = join(entry.parentPath, entry.name);
      return {
        path: relative(folder, path),
        ...(entry.isFile() && { text: fs.readFileSync(path, 'utf8') }),
        ...(entry.isSymbolicLink() && { link: fs.readlinkSync(path) }),
      };
    });
    // Some builds of Python copy their program in place of a link.
    if (entries.some(({ text }) => text?.includes('\0'))) return;
    const unfinished = `${file}.${randomUUID()}`;
    fs.writeFileSync(unfinished, JSON.stringify({ folder, entries }));
    fs.renameSync(unfinished, file);
  } catch {
    // The next round starts Python again.
  }
}
