import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { SETTINGS_FILES } from '../domain/environment/operator-settings.ts';
import { findProgram } from './programs.ts';
import { type CommandPlace, runCommand } from './run-command.ts';

const PYTHON_TIMEOUT_MS = 60_000;
const PIP = '#!/bin/sh\nexec "${0%/*}/python3" -m pip "$@"\n';

/** Creates a home folder with the operator's mirrors, certificates and default versions. Existing files stay. */
export async function createHome(home: string): Promise<void> {
  await mkdir(join(home, 'tmp'), { recursive: true, mode: 0o700 });
  for (const { path, keep } of SETTINGS_FILES) {
    const text = keep(await readFile(join(homedir(), path), 'utf8').catch(() => ''));
    const file = join(home, path);
    if (text === '' || existsSync(file)) continue;
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, text);
  }
}

/**
 * Makes `.local` in the home folder a virtual environment that also sees the packages of its Python. So `pip install` writes there, and
 * not into an installation that others use. Returns which Python it is, or an empty text without one.
 *
 * @param place its PATH must not contain `.local/bin`
 */
export async function createPythonLayer(home: string, place: CommandPlace): Promise<string> {
  if (findProgram('python3', place.environment['PATH']) === undefined) return '';
  const folder = join(home, '.local');
  // A home folder outlives a round, and the next round can have another Python.
  const line =
    'rm -f "$HOME"/.local/bin/python "$HOME"/.local/bin/python3 "$HOME"/.local/bin/python3.*; python3 -m venv --without-pip --system-site-packages "$HOME/.local"';
  const { exitCode } = await runCommand(line, place, PYTHON_TIMEOUT_MS);
  // The shim of a version manager fails when the repository wants a version that is not installed.
  if (exitCode !== 0) return '';
  for (const name of ['pip', 'pip3']) await writeFile(join(folder, 'bin', name), PIP, { mode: 0o755 });
  const settings = await readFile(join(folder, 'pyvenv.cfg'), 'utf8');
  return settings.match(/^(?:home|version) = .*/gm)?.join(', ') ?? '';
}
