/** The history of a large repository. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { assert } from '@whoosh/stdx';

export const FILES = 5_000;
const FILES_PER_COMMIT = 2;
/** As hexadecimal digits in lines, so each file has 8 KiB and shrinks to half. */
const RANDOM_BYTES = 4_000;

/** Adds commits to the branch `main` of a clone, and pushes them. */
export async function pushHistory(cwd: string, commits: number, files = FILES): Promise<void> {
  const importer = execFile('git', ['fast-import', '--quiet'], { cwd });
  assert(importer.stdin, 'execFile opens it');
  await Promise.all([
    pipeline(Readable.from(history(commits, files)), importer.stdin),
    once(importer, 'close'),
  ]);
  await promisify(execFile)('git', ['push', '--quiet', 'origin', 'main'], { cwd });
}

/** The input of `git fast-import`. */
function* history(commits: number, files: number): Generator<string> {
  const file = (number: number) => {
    const text = randomBytes(RANDOM_BYTES).toString('hex').replaceAll(/.{80}/g, '$&\n');
    return `M 644 inline src/${number % 100}/${number}.txt\ndata ${text.length}\n${text}\n`;
  };
  for (let commit = 0; commit < commits; commit += 1) {
    yield `commit refs/heads/main\ncommitter dev <dev@example.com> ${1_600_000_000 + commit} +0000\ndata 6\nChange\n`;
    if (commit === 0) yield 'from refs/heads/main^0\n';
    const count = commit === 0 ? files : FILES_PER_COMMIT;
    for (let index = 0; index < count; index += 1) yield file((commit * FILES_PER_COMMIT + index) % files);
  }
}
