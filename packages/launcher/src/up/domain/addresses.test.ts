import { expect, test } from 'vitest';
import { listenAddress, listenFor, publicAddress, repositoryName, webAddress } from './addresses.ts';

test.each([
  [webAddress, ' git.example.com/gitea/ ', 'https://git.example.com/gitea'],
  [webAddress, 'localhost:3000', 'http://localhost:3000'],
  [publicAddress, 'HTTP://Box:8080/', 'http://box:8080'],
  [listenAddress, '9000', { host: '127.0.0.1', port: 9000 }],
  [listenAddress, ':9000', { host: '0.0.0.0', port: 9000 }],
  [listenAddress, '[::1]:9000', { host: '[::1]', port: 9000 }],
  [listenFor, 'http://box:9000', '0.0.0.0:9000'],
  [listenFor, 'http://localhost:9000', '127.0.0.1:9000'],
  [listenFor, 'https://box:9000', undefined],
  [repositoryName, 'https://git.example.com/acme/shop.git', 'acme/shop'],
  [repositoryName, 'git@git.example.com:acme/shop.git', 'acme/shop'],
])('%o reads %s', (read, text, expected) => {
  expect(read(text)).toEqual(expected);
});

test.each([
  [webAddress, 'ftp://a', 'no web address'],
  [webAddress, 'https://ada:secret@a', 'password'],
  [publicAddress, 'http://0.0.0.0:8080', 'the name'],
  [publicAddress, 'https://a/whoosh', 'no path'],
  [listenAddress, 'box:70000', 'Use a form'],
  [repositoryName, 'shop', 'owner/name'],
  [repositoryName, '../user', 'owner/name'],
])('%o rejects %s', (read, text, problem) => {
  expect(() => read(text)).toThrow(problem);
});
