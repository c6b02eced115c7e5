import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const COMPILERS = ['cc', 'gcc', 'clang'];
const run = promisify(execFile);

/** Compiles a C file of this folder. Rejects with a clear message when there is no compiler. */
export async function compileC(name: string, directory: string): Promise<string> {
  const source = fileURLToPath(new URL(`${name}.c`, import.meta.url));
  const program = join(directory, name);
  for (const compiler of COMPILERS) {
    try {
      await run(compiler, ['-std=gnu23', '-O2', '-o', program, source]);
      return program;
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'ENOENT') throw cause;
    }
  }
  throw new Error(`${name}.c needs a compiler for C23 (${COMPILERS.join(', ')}), such as GCC 16`);
}
