import { expect, test } from 'vitest';
import { isImageListEntry, isListedImage } from './image-list.ts';

const A = `sha256:${'a'.repeat(64)}`;
const B = `sha256:${'b'.repeat(64)}`;

test.each([
  ['r.example.com/android:3', 'r.example.com/android:3'],
  ['r.example.com/android', 'r.example.com/android:latest'],
  ['r.example.com:5000/android:*', 'r.example.com:5000/android'],
  ['r.example.com/android:*', `r.example.com/android:3@${A}`],
  [`r.example.com/android@${A}`, `r.example.com/android:3@${A}`],
  ['r.example.com/team/*', 'r.example.com/team/mobile/android:3'],
  ['registry:5000/*', 'registry:5000/android'],
  ['android:3', 'docker.io/library/android:3'],
  ['acme/*', 'index.docker.io/acme/android'],
])('the entry %s allows %s', (entry, image) => {
  expect(isListedImage(image, ['other:1', entry])).toBe(true);
});

test.each([
  ['r.example.com/android:3', 'r.example.com/android:31'],
  ['r.example.com/android:3', `r.example.com/android:3@${A}`],
  [`r.example.com/android:3@${A}`, 'r.example.com/android:3'],
  [`r.example.com/android@${A}`, `r.example.com/android@${B}`],
  ['r.example.com/android', 'r.example.com/android:3'],
  ['r.example.com/android:*', 'r.example.com/android-evil:3'],
  ['r.example.com/android:*', 'r.example.com/android/evil:3'],
  ['r.example.com/team/*', 'r.example.com/team-evil/android'],
  ['r.example.com/team/*', 'r.example.com/team/../evil'],
  ['r.example.com/*', 'r.example.com.evil.example/android'],
  ['r.example.com/*', 'r.example.com:5000/android'],
  ['r.example.com:*', 'r.example.com:5000/android'],
  ['acme/*', 'acme:5000/android'],
  ['android:*', 'evil.example/android'],
  ['android:3', 'android:3\n'],
  ['android:*', 'android:*'],
])('the entry %s does not allow %j', (entry, image) => {
  expect(isListedImage(image, [entry])).toBe(false);
});

test.each(['*', '/*', 'android*', 'android:3*', '*.example.com/a', 'https://r.example.com/a', 'a:3:*', 'A'])(
  '%s is no entry',
  (entry) => expect(isImageListEntry(entry)).toBe(false),
);
