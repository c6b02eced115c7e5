import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeFile } from '@whoosh/stdx/decode-file';
import { CliError, EXIT } from '../cli-error.ts';
import { type Terminal } from '../terminal.ts';

/** Reads a text from a file, from standard input (`-`), or from the user's editor, which starts with the template. */
export async function readBody(
  terminal: Terminal,
  file: string | undefined,
  template: string,
): Promise<string> {
  if (file === '-') return await terminal.readInput();
  if (file !== undefined) {
    return await readFile(file).then(decodeFile, (cause: unknown) => {
      throw new CliError(EXIT.usage, `The file ${file} cannot be read.`, { cause });
    });
  }
  if (!terminal.isInputTerminal || terminal.width === undefined)
    throw new CliError(
      EXIT.usage,
      'The text is missing. Use --body TEXT, --body-file FILE, or --body-file - for standard input.',
    );
  return await editText(terminal, template);
}

async function editText({ env }: Terminal, template: string): Promise<string> {
  const editor = env['VISUAL'] ?? env['EDITOR'] ?? 'vi';
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-'));
  try {
    const file = join(folder, 'issue.md');
    await writeFile(file, template, { mode: 0o600 });
    // A shell, because the variable can have arguments, as in `code --wait`.
    const { status, error } = spawnSync('sh', ['-c', `${editor} "$1"`, 'sh', file], { stdio: 'inherit' });
    if (status !== 0)
      throw new CliError(EXIT.failed, `The editor ${editor} ended with an error. No issue was created.`, {
        cause: error,
      });
    const text = decodeFile(await readFile(file));
    if (text === template || text.trim() === '')
      throw new CliError(EXIT.failed, 'The text is unchanged. No issue was created.');
    return text;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
