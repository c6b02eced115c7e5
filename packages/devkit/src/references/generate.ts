/** `make gen`: writes the files of the settings, and the generated pages of docs/reference, which read one of them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/launcher';
import { settingFiles } from '../settings/files.ts';
import { referencePages } from './pages.ts';

function write(files: Readonly<Record<string, string>>): void {
  for (const [file, content] of Object.entries(files)) writeFileSync(join(repositoryRoot, file), content);
}

write(await settingFiles());
write(referencePages());
