/** Reads the files that settings name, in the forms that editors save. */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { cleanFile, decodeFile, decodeValue } from '@whoosh/stdx';
import { ConfigError } from './config-error.ts';
import { type EnvFile, parseEnvFile } from './env-file.ts';
import { unknownVariableWarnings } from './unknown-variables.ts';

const CURES: Readonly<Record<string, string>> = {
  ENOENT: 'it does not exist. Check the path',
  EISDIR: 'it is a folder. Name a file',
  EACCES: 'this user may not read it. Check its owner and mode',
};

function readBytes(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (cause) {
    const { code = String(cause) } = cause as NodeJS.ErrnoException;
    throw Object.assign(
      new ConfigError([`${path} cannot be read (${code}): ${CURES[code] ?? 'check the path'}`]),
      { code },
    );
  }
}

/** The text of a file, with `\n` as line end. Throws a ConfigError that names the file. */
export function readTextFile(path: string): string {
  return cleanFile(decodeFile(readBytes(path)));
}

/** The value in a file with one token, key or certificate. Throws a ConfigError that names the file. */
export function readValueFile(path: string): string {
  return decodeValue(readBytes(path));
}

/** A missing file sets nothing. Throws a ConfigError with all lines that have no clear meaning. */
export function readEnvFile(path: string): EnvFile {
  if (!existsSync(path)) {
    // Notepad adds `.txt`, and file managers hide it.
    const near = [`${path}.txt`, `${path} `].filter((name) => existsSync(name));
    const warnings = near.map((name) => `"${name}" is not read. Rename it to ${path}`);
    return { values: {}, lines: new Map(), problems: [], warnings };
  }
  const file = parseEnvFile(readTextFile(path), path, homedir());
  if (file.problems.length > 0) throw new ConfigError(file.problems);
  return file;
}

/**
 * Adds the variables of these files to `env`. A variable that is already set keeps its value. Returns the warnings about the files and
 * about unknown names, and leaves them in `WHOOSH_START_WARNINGS`: services report them to `whoosh doctor`.
 */
export function loadEnvFiles(paths: readonly string[], env: Record<string, string | undefined>): string[] {
  const files = paths.map((path) => ({ path, ...readEnvFile(path) }));
  const places = new Map<string, string>();
  for (const { path, values, lines } of files) {
    for (const [name, value] of Object.entries(values)) {
      env[name] ??= value;
      if (!places.has(name)) places.set(name, `${path}, line ${lines.get(name)}`);
    }
  }
  const warnings = [...files.flatMap((file) => file.warnings), ...unknownVariableWarnings(env, places)];
  env['WHOOSH_START_WARNINGS'] = warnings.join('\n');
  return warnings;
}
