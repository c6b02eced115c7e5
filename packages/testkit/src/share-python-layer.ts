import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The name of each file is a digest of the PATH and its Python, so a test with another PATH makes its own. */
const files = new Map<string, Buffer>();

/**
 * Gives a new cache of the verifier what earlier tests have stored about this machine's Python. Otherwise every test would start Python.
 * Dispose collects these files for later tests.
 */
export function sharePythonLayer(cache: string): Disposable {
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  for (const [name, content] of files) writeFileSync(join(cache, name), content);
  return {
    [Symbol.dispose]() {
      for (const name of globSync('python-*.json', { cwd: cache }))
        files.getOrInsertComputed(name, () => readFileSync(join(cache, name)));
    },
  };
}
