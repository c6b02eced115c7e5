import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { collectFacts } from '../list.ts';
import { hostLists } from './network.ts';

test.each(Object.entries(hostLists()))('deploy/%s is as `make gen` writes it', (name, text) => {
  expect(readFileSync(new URL(`../../../../../deploy/${name}`, import.meta.url), 'utf8')).toBe(text);
});

test('no ecosystem lists as a registry what another one knows as general storage', () => {
  const storage = collectFacts((it) => it.network?.storage);
  expect(storage).toContain('github.com');
  expect(collectFacts((it) => it.network?.registries).filter((host) => storage.includes(host))).toEqual([]);
});
