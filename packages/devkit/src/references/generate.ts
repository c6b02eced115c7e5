/** `make gen`: writes the stack of one machine, the files of the settings, and the generated pages of docs/reference. Each step reads a file of the one before. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { settingFiles } from '../settings/files.ts';
import { singleStackFile } from '../settings/single-stack.ts';
import { referencePages } from './pages.ts';

function write(files: Readonly<Record<string, string>>): void {
  for (const [file, content] of Object.entries(files)) writeFileSync(join(repositoryRoot, file), content);
}

write(singleStackFile());
write(await settingFiles());
write(referencePages());
