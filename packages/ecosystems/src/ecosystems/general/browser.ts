/** How the tools for browser tests find a Chromium. */
import { parseJson } from '@whoosh/stdx';
import * as z from 'zod';

/** Karma reads `CHROME_BIN`, and Lighthouse `CHROME_PATH`. */
export const BROWSER_VARIABLES = [
  'CHROME_BIN',
  'CHROME_PATH',
  'CHROMIUM_BIN',
  'PUPPETEER_EXECUTABLE_PATH',
  'PLAYWRIGHT_MCP_EXECUTABLE_PATH',
] as const;

const IN_PYTHON = 'lib/*/site-packages/playwright/driver/package/browsers.json';

/** Playwright has no such variable. These files name the builds that it expects. */
export const BROWSER_LISTS = {
  checkout: [
    '{,*/}node_modules/{,.pnpm/node_modules/}playwright-core/browsers.json',
    `{,*/}.venv/${IN_PYTHON}`,
  ],
  home: [`.local/${IN_PYTHON}`],
} as const;

/** The place of the program in a build for Linux depends on the version and the processor. */
const PROGRAMS = new Map([
  ['chromium', ['chrome-linux/chrome', 'chrome-linux64/chrome', 'chrome-linux-arm64/chrome']],
  [
    'chromium-headless-shell',
    [
      'chrome-linux/headless_shell',
      'chrome-headless-shell-linux64/chrome-headless-shell',
      'chrome-headless-shell-linux-arm64/chrome-headless-shell',
    ],
  ],
]);

const List = z.object({
  browsers: z.array(z.object({ name: z.string(), revision: z.string().regex(/^\w+$/) })).max(50),
});

/** Returns the paths below the home folder at which the tool of this list looks for Chromium. */
export function expectedBrowsers(list: string): string[] {
  const browsers = List.safeParse(parseJson(list)).data?.browsers ?? [];
  return browsers.flatMap(({ name, revision }) =>
    (PROGRAMS.get(name) ?? []).map(
      (program) => `.cache/ms-playwright/${name.replaceAll('-', '_')}-${revision}/${program}`,
    ),
  );
}
