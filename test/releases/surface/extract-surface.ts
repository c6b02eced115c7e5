import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const SURFACE_BYTES_MAX = 16 * 1024 * 1024;

/** Returns the surface of the code in a checkout, as the text of a release's file. */
export function extractSurface(checkout: string): string {
  return execFileSync(process.execPath, [join(import.meta.dirname, 'extract', 'main.ts'), checkout], {
    encoding: 'utf8',
    maxBuffer: SURFACE_BYTES_MAX,
  });
}
