/** Finds the address of WHOOSH and the token: options, environment, a run in this checkout, then the WHOOSH of `whoosh up` or the user's file. */
import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { signIn } from '@whoosh/contracts';
import { decodeValue } from '@whoosh/stdx/decode-file';
import { CliError, EXIT } from '../cli-error.ts';
import { type Terminal } from '../terminal.ts';
import { dataFolder, SAMPLE_DATA } from './data-folder.ts';

export interface Connection {
  readonly url: string;
  readonly token: string | undefined;
  /** Where address and token come from, for people. */
  readonly source: string;
}

export interface ConnectionOptions {
  readonly url?: string | undefined;
  readonly tokenFile?: string | undefined;
}

type Place = Pick<Terminal, 'env' | 'directory'>;

const OTHERS = 0o077;

export const SESSION_TOKEN_PREFIX: typeof signIn.SESSION_TOKEN_PREFIX = 'whoosh_session_';

/** Whether the token comes from `whoosh login`. */
export const isSessionToken = (token: string | undefined): boolean =>
  token?.startsWith(SESSION_TOKEN_PREFIX) === true;

export async function findConnection(options: ConnectionOptions, place: Place): Promise<Connection> {
  const url = options.url ?? place.env['WHOOSH_URL'];
  const token = await givenToken(options, place.env);
  if (url !== undefined) {
    const source = options.url === undefined ? 'WHOOSH_URL' : '--url';
    const saved = token === undefined ? await readSaved(place) : undefined;
    // A saved token is only for the address that it was saved with.
    return {
      url: checkedUrl(url),
      token: token ?? (saved?.url === checkedUrl(url) ? saved.token : undefined),
      source,
    };
  }
  const inCheckout = place.env['WHOOSH_HOME'] ? undefined : await readDevRun(place.directory);
  const [local, saved] = [inCheckout ?? (await readOwnRun(place)), await readSaved(place)];
  // A person who has signed in to the local installation works as themselves there.
  const found =
    local === undefined || (saved?.url === local.url && isSessionToken(saved.token)) ? saved : local;
  if (found === undefined) {
    throw new CliError(
      EXIT.usage,
      'The address of WHOOSH is unknown. Start WHOOSH on this machine with `whoosh up` (the demo with `whoosh up --sample`), or run `whoosh login ADDRESS` or `whoosh connect ADDRESS`.',
    );
  }
  return { ...found, token: token ?? found.token };
}

export function checkedUrl(text: string): string {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new CliError(EXIT.usage, `${text} is no address. Use a form like https://whoosh.example.com.`);
  return `${url.origin}${url.pathname}`.replace(/\/+$/, '');
}

async function givenToken(
  { tokenFile }: ConnectionOptions,
  env: Terminal['env'],
): Promise<string | undefined> {
  const file = tokenFile ?? env['WHOOSH_TOKEN_FILE'];
  if (file === undefined) return env['WHOOSH_TOKEN'];
  return await readFile(file).then(decodeValue, (cause: unknown) => {
    throw new CliError(EXIT.usage, `The file ${file} with the token cannot be read.`, { cause });
  });
}

/** `.whoosh/dev.json` of this folder or one above it. It exists while `make run-dev` runs. */
async function readDevRun(directory: string): Promise<Connection | undefined> {
  for (let folder = directory; ; folder = dirname(folder)) {
    const file = join(folder, '.whoosh', 'dev.json');
    const found = await readPrivate<{ gateway: string; tokens: { admin: string } }>(file);
    if (found !== undefined) return { url: found.gateway, token: found.tokens.admin, source: file };
    if (folder === dirname(folder)) return undefined;
  }
}

interface RunFile {
  readonly gateway: string;
  readonly tokens: { readonly admin: string };
  readonly pids: { readonly supervisor: number };
  readonly started_at: string;
}

/** The WHOOSH of `whoosh up`, or its sample. A connection that the user has saved since its start has priority. */
async function readOwnRun(place: Place): Promise<Connection | undefined> {
  const savedAtMs = (await stat(savedPath(place)).catch(() => undefined))?.mtimeMs ?? 0;
  for (const folder of ['', SAMPLE_DATA]) {
    const file = join(dataFolder(place.env), folder, 'dev.json');
    const run = await readPrivate<RunFile>(file);
    // After a crash, the file stays, and another program can have the port.
    if (run !== undefined && isAlive(run.pids.supervisor) && Date.parse(run.started_at) > savedAtMs)
      return { url: run.gateway, token: run.tokens.admin, source: file };
  }
  return undefined;
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

function savedPath({ env }: Pick<Place, 'env'>): string {
  return join(
    env['XDG_CONFIG_HOME'] ?? join(env['HOME'] ?? homedir(), '.config'),
    'whoosh',
    'connection.json',
  );
}

export async function readSaved(place: Place): Promise<Connection | undefined> {
  const file = savedPath(place);
  const saved = await readPrivate<{ url: string; token: string }>(file);
  return saved && { ...saved, source: file };
}

/** Reads a file that only its owner can read. So a file that came with a cloned repository has no effect. */
async function readPrivate<Content>(file: string): Promise<Content | undefined> {
  try {
    if (((await stat(file)).mode & OTHERS) !== 0) return undefined;
    return JSON.parse(await readFile(file, 'utf8')) as Content;
  } catch {
    return undefined;
  }
}

/** Replaces the file at once, so that an interrupted command leaves a whole one. */
export async function saveConnection(
  place: Place,
  { url, token }: Pick<Connection, 'url' | 'token'>,
): Promise<string> {
  const file = savedPath(place);
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const written = `${file}.${process.pid}`;
  await writeFile(written, `${JSON.stringify({ url, token }, undefined, 2)}\n`, { mode: 0o600 });
  await rename(written, file);
  return file;
}

export async function forgetConnection(place: Place): Promise<string> {
  const file = savedPath(place);
  await rm(file, { force: true });
  return file;
}
