import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { bundlePrograms } from './bundle-programs.ts';

const PROGRAMS = [
  'packages/{cli,db,launcher,setup}/src/main.ts',
  'packages/launcher/src/run/services-main.ts',
  'services/*/src/main.ts',
];

/** The build has only code. It reads all other files from the checkout. */
export async function compileCheckout(folder: string): Promise<void> {
  await bundlePrograms(globSync(PROGRAMS, { cwd: repositoryRoot }), folder, 'checkout');
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }\n');
}
