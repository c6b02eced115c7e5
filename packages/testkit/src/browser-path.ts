import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The first one has no windows of its own, and needs a third less processor time. */
const PROGRAMS = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
];

/** The Chromium for tests of the page: `CHROMIUM_BIN`, or the first one on PATH. */
export function browserPath(env: NodeJS.ProcessEnv = process.env): string | undefined {
  if (env['CHROMIUM_BIN']) return env['CHROMIUM_BIN'];
  const directories = (env['PATH'] ?? '').split(delimiter).filter((directory) => directory !== '');
  return PROGRAMS.flatMap((program) => directories.map((directory) => join(directory, program))).find(
    isProgram,
  );
}

/** For `chromium.launch` of Playwright. By default, Chromium emulates a graphics card, which costs processor time. */
export function browserOptions(...args: string[]): { executablePath: string; args: string[] } {
  return { executablePath: browserPath() ?? '', args: ['--disable-gpu', ...args] };
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
