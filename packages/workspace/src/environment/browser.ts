/** Offers the Chromium of this machine to the commands of a checkout. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BROWSER_LISTS, BROWSER_VARIABLES, expectedBrowsers } from '@whoosh/ecosystems';
import { findBrowser } from '@whoosh/lifecycle';
import { shellWord } from '@whoosh/stdx';
import { type Files, staysInside } from '../isolation/files.ts';
import { type Variables } from './domain/variables.ts';

/** Chromium's own sandbox starts neither in ours nor in a container, whose `/dev/shm` is also too small. */
export const BROWSER_FLAGS = ['--no-sandbox', '--disable-dev-shm-usage'] as const;
const LISTS_MAX = 10;

/** Returns the variables that name the browser. Its script is among the temporary files, which no cache stores. */
export async function offerBrowser(files: Files, home: string): Promise<Variables> {
  const browser = findBrowser();
  if (browser === undefined) return {};
  const path = join(home, 'tmp/.browser/chromium');
  await writeScript(files, path, browser);
  return Object.fromEntries(BROWSER_VARIABLES.map((name) => [name, path]));
}

/** Puts the browser where an installed tool expects its own download. A real download stays. */
export async function completeDownloads(
  files: Files,
  folders: { readonly checkout: string; readonly home: string },
): Promise<void> {
  const browser = findBrowser();
  if (browser === undefined) return;
  for (const side of ['checkout', 'home'] as const) {
    const lists = await files.glob(folders[side], BROWSER_LISTS[side]);
    for (const list of lists.filter(staysInside).slice(0, LISTS_MAX)) {
      const expected = expectedBrowsers((await files.readText(join(folders[side], list))) ?? '');
      for (const path of expected.map((each) => join(folders.home, each)))
        if (!(await files.exists(path))) await writeScript(files, path, browser);
    }
  }
}

/** What a sandbox must read of a browser that lies outside of the system's folders. */
export function browserFiles(): string[] {
  const browser = findBrowser();
  if (browser === undefined) return [];
  const folder = dirname(realpathSync(browser));
  return existsSync(join(folder, 'icudtl.dat')) ? [browser, folder] : [browser];
}

/** Chromium finds its other files beside its real path. */
export function browserProgram(browser: string): string {
  return browser.startsWith('/snap/') ? browser : realpathSync(browser);
}

function writeScript(files: Files, path: string, browser: string): Promise<void> {
  const line = `exec ${shellWord(browserProgram(browser))} ${BROWSER_FLAGS.join(' ')} "$@"`;
  return files.write(path, `#!/bin/sh\n${line}\n`, { mode: 0o755 });
}
