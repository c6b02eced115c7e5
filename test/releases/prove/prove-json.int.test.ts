/** A script that reads the `whoosh prove --json` of a release keeps working. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { expect, test } from 'vitest';
import { CHANGES, FIXTURES, type Printed, proveChange } from './changes.ts';

const RELEASES = readdirSync(FIXTURES).map((file) => ({
  file,
  printed: JSON.parse(readFileSync(join(FIXTURES, file), 'utf8')) as Record<string, Printed>,
}));

/** Each field with its type, such as `.checks[].name: string`. The items of a list share their path. */
function listFields(value: unknown, path = ''): string[] {
  if (value === null) return [`${path}: null`];
  if (Array.isArray(value))
    return [`${path}: array`, ...value.flatMap((item) => listFields(item, `${path}[]`))];
  const fields = typeof value === 'object' ? Object.entries(value) : [];
  return [
    `${path}: ${typeof value}`,
    ...fields.flatMap(([name, item]) => listFields(item, `${path}.${name}`)),
  ];
}

function findLostFields(released: unknown, present: unknown): string[] {
  return [...new Set(listFields(released)).difference(new Set(listFields(present)))];
}

test.each([
  [{ checks: [{ name: 'b', more: 1 }], proof: null, runs: [] }, []],
  [{ checks: [{ name: 1 }], proof: null }, ['.checks[].name: string']],
  [{ checks: [], proof: null }, ['.checks[]: object', '.checks[].name: string']],
  [{ checks: [{ name: 'a' }] }, ['.proof: null']],
])('%j has lost %j', (present, lost) => {
  expect(findLostFields({ checks: [{ name: 'a' }], proof: null }, present)).toEqual(lost);
});

test('each stored output has its change, and each change a stored output', () => {
  const stored = RELEASES.flatMap(({ printed }) => Object.keys(printed));
  expect(new Set(stored)).toEqual(new Set(Object.keys(CHANGES)));
});

test.each(Object.entries(CHANGES))('%s keeps its exit code and its fields', async (name, change) => {
  const present = await proveChange(repositoryRoot, change);
  for (const { file, printed } of RELEASES) {
    const released = printed[name];
    if (released === undefined) continue;
    const lost = findLostFields(released.output, present.output);
    expect({ file, code: present.exit_code, lost }).toEqual({ file, code: released.exit_code, lost: [] });
  }
});
