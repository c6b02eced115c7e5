import { expect, test } from 'vitest';
import { packedManifest } from './packed-manifest.ts';

test('rejects a library that depends on an unpublished package', () => {
  const manifest = { name: 'a', version: '1.0.0', description: '', license: '', exports: {} };
  expect(
    packedManifest({ ...manifest, dependencies: { b: '*', c: '2.1.0' } }, new Map([['b', '0.3.0']])),
  ).toMatchObject({ dependencies: { b: '0.3.0', c: '2.1.0' } });
  expect(() => packedManifest({ ...manifest, dependencies: { b: '*' } }, new Map())).toThrow(
    'a depends on b, which is not published',
  );
});
