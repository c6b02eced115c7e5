import { expect, test } from 'vitest';
import { endOfOutput } from './end-of-output.ts';

test('the reason survives a long stack trace', () => {
  const frames = Array.from({ length: 40 }, (_, line) => `npm error     at run (/a/index.js:${line}:11)`);
  const output = [
    'x'.repeat(600),
    'npm error getaddrinfo ENOTFOUND example.com',
    ...frames,
    'npm error',
    'npm error A complete log of this run can be found in: /a',
  ];
  expect(endOfOutput(output.join('\n'))).toBe('npm error getaddrinfo ENOTFOUND example.com');
});
