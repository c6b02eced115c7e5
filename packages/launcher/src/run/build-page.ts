import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { inCheckout, isSourceCheckout } from '../paths.ts';
import { type PrintLine } from '../progress.ts';
import { runToEnd } from './run-to-end.ts';

/** The gateway serves the page from a folder that is not in git. The installed package has it already. */
export async function buildPage(print: PrintLine): Promise<void> {
  const directory = inCheckout('services/gateway');
  const vite = inCheckout('node_modules/vite/bin/vite.js');
  if (!isSourceCheckout || !existsSync(join(directory, 'page')) || !existsSync(vite)) return;
  await runToEnd(
    { what: 'building the page', file: process.execPath, args: [vite, 'build', 'page'], cwd: directory },
    print,
  );
}
