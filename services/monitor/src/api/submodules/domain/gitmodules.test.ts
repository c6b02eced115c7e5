import { expect, test } from 'vitest';
import { submodulesIn } from './gitmodules.ts';

const SERVER = [
  'https://example.com/git/',
  'http://gitea:3000/',
  'git@example.com:',
  'ssh://git@example.com/',
];
const read = (text: string) => submodulesIn(text, 'acme/shop', SERVER);
const named = (url: string) => read(`[submodule "a"]\n\tpath = a\n\turl = ${url}\n`)[0]?.repository;

test.each([
  ['../lib.git', 'acme/lib'],
  ['../lib/', 'acme/lib'],
  ['../../Tools/lib.js.git', 'Tools/lib.js'],
  ['../../../git/tools/lib', 'tools/lib'],
  ['https://example.com/git/tools/lib.git', 'tools/lib'],
  ['HTTPS://dev@Example.com:443/git/tools/lib', 'tools/lib'],
  ['http://gitea:3000/tools/lib.git/', 'tools/lib'],
  ['git@example.com:tools/lib.git', 'tools/lib'],
  ['git@example.com:/tools/lib.git', 'tools/lib'],
  ['ssh://git@example.com/tools/lib', 'tools/lib'],
  ['"../lib.git" ; ours', 'acme/lib'],
])('%s names %s', (url, repository) => {
  expect(named(url)).toBe(repository);
});

test.each([
  './lib',
  '../../lib',
  '../../../tools/lib',
  'https://example.org/git/tools/lib.git',
  'https://example.com@example.org/git/tools/lib.git',
  'git@example.com:../lib',
  'git@example.com:tools/lib/more',
  '/srv/tools/lib.git',
  '',
])('%j is no repository of this server', (url) => {
  expect(named(url)).toBeUndefined();
});

test('the file is read as git reads it', () => {
  const lines = [
    '# [submodule "gone"]',
    '[Submodule "a ] b"] PATH = "my lib"',
    '  url = ../old',
    '  ; url = ../comment',
    '[remote "origin"]',
    '  path = x',
    '  url = ../remote',
    '[submodule "no path"]',
    '  url = ../nowhere',
    '[submodule "a ] b"]',
    '  url=../li\\',
    'b # the last one counts',
  ];
  expect(read(lines.join('\r\n'))).toEqual([{ path: 'my lib', repository: 'acme/lib' }]);
});
