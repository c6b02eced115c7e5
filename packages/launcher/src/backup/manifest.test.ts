import { expect, test } from 'vitest';
import { DATABASE_FILE, keyFingerprint, newManifest, parseManifest } from './manifest.ts';

const MANIFEST = newManifest({
  created_at: '2026-12-23T01:02:03.000Z',
  whoosh: 'abc',
  schema: 38,
  installation: 'i',
  secret_key: keyFingerprint('key'),
  files: { [DATABASE_FILE]: { bytes: 1, sha256: 'x' } },
  streams: {},
});
const textOf = (change: object) => JSON.stringify({ ...MANIFEST, ...change });

test('a backup of this or an older version is accepted', () => {
  expect(parseManifest(textOf({}), 38)).toEqual(MANIFEST);
  expect(parseManifest(textOf({}), 40)).toEqual(MANIFEST);
});

test.each([
  ['of a newer schema', textOf({ schema: 39 }), /newer WHOOSH \(abc\).*Update WHOOSH/],
  ['of a newer format', textOf({ format: 2 }), /newer WHOOSH/],
  ['that is damaged', textOf({}).slice(0, 50), /manifest\.json of this backup is damaged/],
  ['without a database', textOf({ files: {} }), /is not the one of a WHOOSH backup/],
  ['of another program', '{}', /is not the one of a WHOOSH backup/],
])('a manifest %s is rejected with the reason', (_name, text, message) => {
  expect(() => parseManifest(text, 38)).toThrow(message);
});

test('the fingerprint tells keys apart, and contains no part of them', () => {
  expect(keyFingerprint('key')).not.toBe(keyFingerprint('other'));
  expect(keyFingerprint('key')).toMatch(/^[0-9a-f]{16}$/);
});
