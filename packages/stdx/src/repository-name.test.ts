import { expect, test } from 'vitest';
import { repositoryName, repositoryPattern } from './repository-name.ts';

test.each([
  [' acme/orders ', 'acme/orders', undefined],
  ['https://git.example/acme/orders.git', 'acme/orders', undefined],
  ['https://example.com/gitea/acme/orders/pulls/7/files?x=1#y', 'acme/orders', undefined],
  ['https://git.example/acme/wiki/', 'acme/wiki', undefined],
  ['git@git.example:acme/orders.git', 'acme/orders', undefined],
  ['ssh://git@git.example:2222/acme/orders', 'acme/orders', undefined],
  ['acme', undefined, 'acme/*'],
  ['https://git.example/acme', undefined, 'acme/*'],
  ['acme/shop-*', undefined, 'acme/shop-*'],
  ['*/*', undefined, undefined],
  ['acme/..', undefined, undefined],
  ['a/b/c', undefined, undefined],
  ['', undefined, undefined],
])('%j', (text, name, pattern) => {
  expect([repositoryName(text), repositoryPattern(text)]).toEqual([name, pattern]);
});
