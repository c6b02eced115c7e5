/** A step of `make gen`: writes the reference of ecosystems, runners and servers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ecosystemPages, REPOSITORY_ROOT } from './reference-pages.ts';

for (const [path, text] of Object.entries(await ecosystemPages()))
  writeFileSync(join(REPOSITORY_ROOT, path), text);
