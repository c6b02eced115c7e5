import { expect, test } from 'vitest';
import { decodePaths, encodePaths } from './path-bytes.ts';

test.each([
  { name: 'UTF-8', bytes: Buffer.from('docs/größe 🎉.md\0a.txt\0') },
  { name: 'Latin-1', bytes: Buffer.from('docs/gr\u00f6\u00dfe.md\0a.txt\0', 'latin1') },
  { name: 'both', bytes: Buffer.concat([Buffer.from('🎉.md\0'), Buffer.from([0x61, 0xe9, 0xff, 0x80, 0])]) },
  { name: 'a byte order mark', bytes: Buffer.from([0xef, 0xbb, 0xbf, 0x61]) },
])('paths in $name keep their bytes', ({ bytes }) => {
  expect(Buffer.from(encodePaths(decodePaths(bytes)))).toEqual(bytes);
});

test('a path in UTF-8 stays readable beside another one that is not', () => {
  const bytes = Buffer.concat([Buffer.from('größe.md\0'), Buffer.from([0xe9])]);
  expect(decodePaths(bytes).split('\0')).toEqual(['größe.md', '\udce9']);
});
