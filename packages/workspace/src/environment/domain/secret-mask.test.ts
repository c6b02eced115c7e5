import { expect, test } from 'vitest';
import { SecretMask } from './secret-mask.ts';

const SECRET = 'p@ss/word+with "quotes" and é?>>~';
const mask = new SecretMask([SECRET, '']);
const base64 = (text: string) => btoa(String.fromCodePoint(...new TextEncoder().encode(text)));

test.each([
  ['as it is', SECRET],
  ['in JSON', JSON.stringify(SECRET).slice(1, -1)],
  ['in a URL', encodeURIComponent(SECRET)],
  ['in a form', new URLSearchParams({ a: SECRET }).toString().slice(2)],
  ['in base64', base64(SECRET)],
  ['in base64 with line breaks', base64(SECRET).replace(/.{10}/, '$&\r\n')],
])('a secret %s is masked, wherever the output is divided', (_, spelling) => {
  const padding = '.'.repeat(mask.matchLengthMax);
  const text = `${padding}${spelling}${padding}`;
  for (let at = 0; at <= text.length; at += 1) {
    const first = mask.maskBeginning(text.slice(0, at));
    expect(first.masked + mask.mask(first.rest + text.slice(at))).toBe(`${padding}***${padding}`);
  }
});

test.each(['a:', 'ab:', 'abc:'])(
  'a secret is found in the base64 of a longer text that begins with %s',
  (user) => {
    expect(mask.isIn(base64(`${user}${SECRET}\n`))).toBe(true);
    expect(mask.isIn(base64(`${user}another password\n`))).toBe(false);
  },
);

test('one line of a key is masked in output, but does not make a file secret', () => {
  const key = new SecretMask(['-----BEGIN KEY-----\r\nabcdefghijkl\r\n']);
  expect(key.mask('> abcdefghijkl')).toBe('> ***');
  expect(key.isIn('const header = "-----BEGIN KEY-----";')).toBe(false);
});
