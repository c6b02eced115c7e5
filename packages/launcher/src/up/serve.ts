/** Runs WHOOSH in this process until a signal stops it. */
import { once } from 'node:events';
import { join } from 'node:path';
import { releaseMemory } from '@whoosh/lifecycle';
import { writePrivateFile } from '@whoosh/servers/files';
import { type PrintLine } from '@whoosh/servers/messages';
import { AlreadyRunning, stopSignals } from '@whoosh/servers/processes';
import { type Home } from '../home/home.ts';
import { type DevFile } from '../run/dev-file.ts';
import { DEFAULTS, type DevSettings, readDevSettings } from '../run/dev-settings.ts';
import { messageOf } from '../run/print-error.ts';
import { type DevRun, startDevRun } from '../run/start-dev-run.ts';
import { followSample } from '../sample/follow-sample.ts';
import { type Started } from './domain/decisions.ts';
import { startedFile } from './started.ts';

/** Beats are the largest cost of an idle WHOOSH, and real agents do not need the tempo of the sample. */
const TEAM_TEMPO_BPM = 30;

export interface ServeOptions {
  readonly settings: DevSettings;
  /** Undefined for `make run-dev`, which no later command restarts. */
  readonly started?: Started;
  readonly print: PrintLine;
  readonly onReady: (file: DevFile) => Promise<void>;
  /** Printed when nothing more happens by itself. */
  readonly lastLine: string;
}

/** `make run-dev` is for developers, who stop single services and watch an election. `make demo` shares its data, and so its pulses. */
export function settingsOf(
  { isCheckout, isSample }: Home,
  isDemo = false,
  env: DevSettings['env'] = process.env,
): DevSettings {
  const isForTeam = !isCheckout && !isSample;
  const defaults = {
    pulses: isCheckout ? DEFAULTS.pulses : 1,
    isOneProcess: isDemo || !isCheckout,
    tempoBpm: isForTeam ? TEAM_TEMPO_BPM : DEFAULTS.tempoBpm,
  };
  return { ...readDevSettings(env, defaults), isForTeam };
}

export async function serve({ settings, started, print, onReady, lastLine }: ServeOptions): Promise<void> {
  let run: DevRun | undefined;
  const stopping = stopSignals(() => run?.supervisor.kill());
  const stopped = once(stopping, 'abort');
  const startedMs = performance.now();
  try {
    run = await startDevRun(settings, print, stopping);
    const content = { ...started, pid: process.pid };
    if (started !== undefined)
      await writePrivateFile(startedFile(settings.directory), JSON.stringify(content));
    print(`Everything is ready (${((performance.now() - startedMs) / 1_000).toFixed(1)} s).\n`);
    await Promise.race([onReady(run.file()), stopped]);
    if (settings.hasSample && !stopping.aborted) await followSample(run, settings, print, stopping);
    if (!stopping.aborted) print(`\n${lastLine}`);
    await releaseMemory();
    await stopped;
  } catch (cause) {
    if (cause instanceof AlreadyRunning) throw cause;
    // oxlint-disable-next-line preserve-caught-error -- The message has the cause, and the logs must come after it.
    if (!stopping.aborted) throw new Error(`${messageOf(cause)}\nLogs: ${join(settings.directory, 'logs')}`);
  } finally {
    if (run !== undefined) {
      print('\nStopping …');
      await run[Symbol.asyncDispose]();
      print('Stopped all processes.');
    }
  }
}
