/** `make gen`: writes docs/reference. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/launcher';
import { referencePages } from './pages.ts';

for (const [file, content] of Object.entries(referencePages()))
  writeFileSync(join(repositoryRoot, file), content);
