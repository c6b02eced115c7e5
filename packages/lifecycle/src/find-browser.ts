import { delimiter, isAbsolute, join } from 'node:path';
import { isInstalled } from './is-installed.ts';

/** The first one needs a third less processor time. On Ubuntu, the last two are a snap, which cannot start in a sandbox. */
const PROGRAMS = [
  'chromium-headless-shell',
  'chrome-headless-shell',
  'google-chrome',
  'google-chrome-stable',
  'chromium',
  'chromium-browser',
];
const ON_MACOS = ['Chromium', 'Google Chrome'].map(
  (name) => `/Applications/${name}.app/Contents/MacOS/${name}`,
);

/** Returns the Chromium of this machine: `CHROMIUM_BIN`, or else a usual one. */
export function findBrowser(env: NodeJS.ProcessEnv = process.env): string | undefined {
  const folders = (env['PATH'] ?? '').split(delimiter).filter((folder) => isAbsolute(folder));
  return (env['CHROMIUM_BIN'] ? [env['CHROMIUM_BIN']] : [...PROGRAMS, ...ON_MACOS])
    .flatMap((name) => (isAbsolute(name) ? name : folders.map((folder) => join(folder, name))))
    .find((file) => isInstalled(file));
}
