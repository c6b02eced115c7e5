import { expect, test } from 'vitest';
import { publicLink, serverUrls } from './server-urls.ts';

const fullName = 'acme/shop';

test('the public address comes first, then the one of WHOOSH, the other scheme and the forms of SSH', () => {
  const http = 'https://example.com/git/acme/shop.git';
  const urls = serverUrls(
    { fullName, http, ssh: 'git@example.com:acme/shop.git' },
    'http://gitea:3000/api/v1',
  );
  expect(urls).toEqual([
    'https://example.com/git/',
    'http://gitea:3000/',
    'http://example.com/git/',
    'git@example.com:',
    'ssh://git@example.com/',
    'ssh://git@example.com:22/',
  ]);
});

test('SSH can have its own user, host and port', () => {
  const ssh = 'ssh://gitea@ssh.example.com:2222/acme/shop.git';
  expect(serverUrls({ fullName, http: '', ssh }, 'http://example.com:3000').slice(0, 3)).toEqual([
    'http://example.com:3000/',
    'ssh://gitea@ssh.example.com:2222/',
    'gitea@ssh.example.com:',
  ]);
});

test.each([
  ['http://gitea:3000/git/a/b#c', 'https://example.com/git/', 'https://example.com/git/a/b#c'],
  ['http://gitea:3000/a', 'http://localhost:8000/', 'http://localhost:8000/a'],
  ['https://example.com/a', 'http://localhost:3000/', 'https://example.com/a'],
  ['', 'https://example.com/', ''],
])('the link %j of a server at %s becomes %j', (link, root, expected) => {
  expect(publicLink(link, root)).toBe(expected);
});
