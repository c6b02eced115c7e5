import { type Bus } from '@whoosh/bus';
import { principalName, settings } from '@whoosh/contracts';
import { untilAvailable, type WorkWatch } from '@whoosh/db';
import { supervise, WakeSignal } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { saveProfiles, type SaveProfilesOptions } from '../registry/save-profiles.ts';
import { type LiveSettings } from './live-settings.ts';

const INTERVAL_MS = 1_000;

interface Options extends SaveProfilesOptions {
  readonly bus: Bus;
  readonly live: LiveSettings;
  readonly workWatch: WorkWatch;
  readonly log: Log;
  readonly stopping: AbortSignal;
}

/** Resolves when the settings are read and their profiles are stored. Then it serves their changes, and follows those of other replicas. */
export async function startSettings(options: Options): Promise<AsyncDisposable> {
  const { bus, live, clock, newId, log } = options;
  let saved: unknown;
  const apply = async (): Promise<void> => {
    await live.reload();
    const profiles = live.profiles();
    if (profiles !== saved) await saveProfiles(options, profiles);
    saved = profiles;
  };
  await untilAvailable(apply, options.stopping);
  bus.serve(settings.listSettings, () => apply().then(() => live.list()));
  bus.serve(settings.setSetting, async ({ name, value }, ctx) => {
    const by = principalName(ctx);
    const allowsMore = await live.set(name, value, { id: newId(), by, at: clock.now() });
    log.info({ by, setting: name, value }, 'setting changed');
    await apply();
    return { setting: live.view(name), allows_more: allowsMore };
  });
  const [watched, wake] = [options.workWatch.add(live.hasNews), new WakeSignal()];
  const follow = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      await watched.sleep(wake, INTERVAL_MS, signal);
      if (!signal.aborted && (watched.hasWork || saved !== live.profiles()))
        await untilAvailable(apply, signal);
    }
  };
  return supervise('settings', follow, { log });
}
