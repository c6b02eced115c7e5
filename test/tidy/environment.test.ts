/** A setting is declared in a schema, and all other files that name it are generated from there. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { settingFiles, singleStackFile, settingsOfServices } from '@whoosh/devkit';
import { ROOT } from './repository.ts';

const read = (name: string) => readFileSync(join(ROOT, name), 'utf8');

test.each(Object.entries({ ...singleStackFile(), ...(await settingFiles()) }))(
  '%s is what `make gen` writes',
  (name, content) => {
    expect(read(name)).toBe(content);
  },
);

test('.env.example names everything that a service reads', async () => {
  const example = read('.env.example');
  const names = new Set([...(await settingsOfServices()).values()].flat());
  expect(names.size).toBeGreaterThan(150);
  expect([...names].filter((name) => !example.includes(`\n#${name}=`))).toEqual([]);
});
