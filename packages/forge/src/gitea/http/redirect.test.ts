import { expect, test } from 'vitest';
import { redirectedPath } from './redirect.ts';

const BASE = 'http://gitea.example.com/git';

test('follows a redirect of a renamed repository and keeps the query', () => {
  const location = '/git/api/v1/repos/acme/shop/issues';
  expect(redirectedPath(BASE, '/repos/acme/orders/issues?page=2', location)).toEqual({
    path: '/repos/acme/shop/issues?page=2',
  });
});

test.each([
  ['https://gitea.example.com/git/api/v1/version', 'https://gitea.example.com/git'],
  ['https://login.example.com/', 'https://login.example.com'],
])('does not send the token to %s, and names the address', (location, address) => {
  expect(redirectedPath(BASE, '/version', location)).toEqual({
    reason: expect.stringContaining(`set WHOOSH_GITEA_BASE_URL to this address`) as string,
  });
  expect(JSON.stringify(redirectedPath(BASE, '/version', location))).toContain(address);
});
