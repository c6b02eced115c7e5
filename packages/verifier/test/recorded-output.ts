import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@whoosh/stdx';

export const ECOSYSTEMS_SOURCE = join(import.meta.dirname, '../../ecosystems/src');

/** Reads a recording, such as `checks/jest`, from the `testdata/` of its runner. */
export function readRecordedOutput(name: string): unknown {
  const [path] = globSync(`runners/*/testdata/${name}.json`, { cwd: ECOSYSTEMS_SOURCE });
  assert(path !== undefined, `a runner has the recording ${name}`);
  return JSON.parse(readFileSync(join(ECOSYSTEMS_SOURCE, path), 'utf8'));
}
