/** A step of `make gen`: writes the reference of ecosystems, runners and servers. With `--print`, it only prints the pages as JSON. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ecosystemPages, REPOSITORY_ROOT } from './reference-pages.ts';

const pages = await ecosystemPages();
if (process.argv.includes('--print')) process.stdout.write(JSON.stringify(pages));
else for (const [path, text] of Object.entries(pages)) writeFileSync(join(REPOSITORY_ROOT, path), text);
