import { hash } from 'node:crypto';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory } from '@whoosh/servers/paths';

/**
 * A program of the tests, such as a scripted agent, as one file of JavaScript. From its sources, each start would strip the types and
 * load every module again, which takes longer than its work.
 */
export async function bundledProgram(file: string): Promise<string> {
  // Most tests never need the compiler.
  const { build } = await import('rolldown');
  const { output } = await build({
    input: file,
    platform: 'node',
    write: false,
    output: { format: 'esm', codeSplitting: false },
  });
  const { code } = output[0];
  const folder = join(cacheDirectory, 'test-programs', hash('sha256', code).slice(0, 16));
  const start = `import { enableCompileCache } from 'node:module';\nenableCompileCache(import.meta.dirname);\nawait import('./program.mjs');\n`;
  await mkdir(folder, { recursive: true });
  for (const [name, text] of [
    ['program.mjs', code],
    ['start.mjs', start],
  ] as const) {
    // Another worker may run the same program right now.
    await writeFile(join(folder, `${name}.${process.pid}`), text);
    await rename(join(folder, `${name}.${process.pid}`), join(folder, name));
  }
  return join(folder, 'start.mjs');
}
