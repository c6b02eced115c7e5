import { expect, test } from 'vitest';
import { giteaAddress } from './address.ts';

test.each(['', '/', '//', '/api/v1', '/api/v1/', '//api/v1//', '/API/v1', '/ '])(
  'an address may end in "%s"',
  (end) => {
    for (const root of ['https://git.example.com', 'http://example.com:3000/git'])
      expect(giteaAddress(`${root}${end}`)).toBe(root);
  },
);

test.each(['https://example.com/api', 'https://example.com/myapi/v1', 'http://api/v1'])(
  '%s is the root of a server',
  (root) => {
    expect(giteaAddress(root)).toBe(root);
  },
);
