import { giteaBinary, GiteaMissing } from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { type DevSettings, readDevSettings } from '../run/dev-settings.ts';

/** Returns the settings of `DEV_SAMPLE=false` when this machine gets no Gitea. Such a run has its own data folder. */
export async function withoutSampleIfNoGitea(
  settings: DevSettings,
  print: PrintLine,
  findGitea: () => Promise<string> = giteaBinary,
): Promise<DevSettings> {
  try {
    if (settings.hasSample) await findGitea();
    return settings;
  } catch (cause) {
    if (!(cause instanceof GiteaMissing)) throw cause;
    print(`  ! Starting without the sample, because it needs Gitea. ${cause.message}`);
    return readDevSettings({ ...settings.env, DEV_SAMPLE: 'false' });
  }
}
