/** A coding agent has the PATH of the repository, which may have an old Node or a program with the agent's name. */
import { constants, open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { shellWord } from '@whoosh/stdx';
import { findProgram } from '@whoosh/workspace';
import { type Files } from '@whoosh/workspace/isolation';
import { adapterOfCommand, AGENT_PROGRAMS } from './domain/adapters/adapters.ts';

const FIRST_LINE_BYTES_MAX = 256;
/**
 * For each session, pi-acp starts pi a second time for its version, and then asks npm for a newer one. That takes a second, and no setting
 * stops it. Without a version, it asks nobody. The commands of pi itself have the variable, and get their answer.
 */
const NO_UPDATE_CHECK = '[ "$*" != --version ] || [ -n "$PI_CODING_AGENT" ] || exit 0\n';

/**
 * The command with absolute paths for its program and for the interpreter of a script. Node is the one of WHOOSH. Undefined when the
 * program is not installed.
 *
 * @param path where the operator has installed coding agents
 */
export async function pinCommand(
  [name = '', ...args]: readonly string[],
  path: string | undefined,
): Promise<string[] | undefined> {
  const file = name.includes('/') ? name : findProgram(name, path);
  if (file === undefined) return undefined;
  const [interpreter, ...options] =
    /^#!\s*\/usr\/bin\/env\s+(?:-S\s+)?([^\n'"\\$=]+|node [^\n'"\\$]+)\n/
      .exec(await readBeginning(file))?.[1]
      ?.trim()
      .split(/\s+/) ?? [];
  const pinned = interpreter === 'node' ? process.execPath : interpreter && findProgram(interpreter, path);
  return pinned ? [pinned, ...options, file, ...args] : [file, ...args];
}

/**
 * Fills a folder for the beginning of the agent's PATH. It has a script for each program that an adapter or a script of the operator can
 * start, such as `pi` for `pi-acp`.
 */
export async function writeAgentPrograms(
  files: Files,
  folder: string,
  {
    command,
    path,
    toolPath,
  }: { readonly command: readonly string[]; readonly path: string | undefined; readonly toolPath: string },
): Promise<void> {
  await files.remove(folder);
  await files.makeFolder(folder);
  const write = (name: string, line: string) =>
    files.write(join(folder, name), `#!/bin/sh\n${line}\n`, { mode: 0o700 });
  for (const name of AGENT_PROGRAMS) {
    const pinned = await pinCommand([name], path);
    const guard = name === 'pi' && adapterOfCommand(command)?.program === 'pi-acp' ? NO_UPDATE_CHECK : '';
    if (pinned !== undefined) await write(name, `${guard}exec ${pinned.map(shellWord).join(' ')} "$@"`);
  }
  if (basename(command[0] ?? '') !== 'npx') return;
  // npx starts the agent from its own cache, with the Node of the PATH.
  const other = shellWord(findProgram('node', toolPath) ?? process.execPath);
  await write(
    'node',
    `case "$1" in */_npx/*) exec ${shellWord(process.execPath)} "$@";; esac\nexec ${other} "$@"`,
  );
}

async function readBeginning(path: string): Promise<string> {
  try {
    await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const { buffer, bytesRead } = await file.read(
      Buffer.alloc(FIRST_LINE_BYTES_MAX),
      0,
      FIRST_LINE_BYTES_MAX,
    );
    return buffer.toString('utf8', 0, bytesRead);
  } catch {
    return '';
  }
}
