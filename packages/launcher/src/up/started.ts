/** `started.json`: what the running WHOOSH was started with. A second `whoosh up` compares it with its own settings. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { readEnvFile } from '@whoosh/lifecycle/config';
import { readIfExists } from '@whoosh/servers/files';
import { INSTALL_MS_MAX } from '@whoosh/servers/limits';
import { type PrintLine, withProgress } from '@whoosh/servers/messages';
import { isSourceCheckout } from '@whoosh/servers/paths';
import { type Home, isAtWork } from '../home/home.ts';
import { sourceVersion } from '../stack/source-version.ts';
import { type DevFile, readRunningDevFile } from '../run/dev-file.ts';
import { type Started } from './domain/decisions.ts';
import { type Variables } from './domain/layers.ts';

const SETTING =
  /^(?:WHOOSH_(?!URL$|TOKEN(?:_FILE)?$|HOME$|START_WARNINGS$|CHANGEABLE$)|BACKBEAT_|NATS_(?!SERVER_)|DEV_(?!DIRECTORY)|LOG_LEVEL$)/;
const NAMES_FILES = /_FILES?$|^WHOOSH_MODEL_PRICES$/;
const POLL_MS = 250;

export function startedFile(directory: string): string {
  return join(directory, 'started.json');
}

/** The hashes cover the content of the files that settings name. */
export async function describeStart(
  home: Home,
  env: Variables,
  shell: Variables,
  isDetached: boolean,
): Promise<Started> {
  const inFile = readEnvFile(home.settingsFile).values;
  const hash = async (value: string, files: readonly string[]): Promise<string> => {
    const sum = createHash('sha256').update(value);
    for (const file of files) sum.update(await readFile(file).catch(() => ''));
    return sum.digest('hex');
  };
  const settings: Record<string, string> = {};
  for (const [name, value = ''] of Object.entries(env))
    if (SETTING.test(name) || Object.hasOwn(inFile, name))
      settings[name] = await hash(value, NAMES_FILES.test(name) ? value.split(',') : []);
  const fromShell = Object.keys(settings).filter((name) => shell[name]);
  if (!isSourceCheckout) settings['the version of WHOOSH'] = await sourceVersion({});
  return { isDetached, settings, fromShell };
}

export interface Running {
  readonly file: DevFile;
  /** Undefined for `make run-dev`. */
  readonly started: Started | undefined;
}

/** Waits for a start that another command has begun. Undefined when nothing runs. */
export async function findRunning(home: Home, print: PrintLine): Promise<Running | undefined> {
  const deadlineMs = performance.now() + INSTALL_MS_MAX;
  const wait = async (): Promise<Running | undefined> => {
    for (let hasWaited = false; await isAtWork(home); hasWaited = true) {
      const file = await readRunningDevFile(home.directory);
      if (file === undefined && performance.now() > deadlineMs)
        throw new Error('Another command uses the data folder and does not end. `whoosh down` stops it.');
      // The start writes `started.json` a moment after `dev.json`.
      if (file === undefined || hasWaited) await delay(POLL_MS);
      if (file === undefined) continue;
      const started = JSON.parse((await readIfExists(startedFile(home.directory))) ?? '{}') as Started & {
        pid?: number;
      };
      return { file, started: started.pid === file.pids['supervisor'] ? started : undefined };
    }
    return undefined;
  };
  return await withProgress('waiting for another command that uses the data folder', wait, { print });
}
