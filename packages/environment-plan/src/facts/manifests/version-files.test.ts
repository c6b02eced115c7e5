import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { type Files, planOf } from '../../testing/plan-of.ts';

test.each<[Files, string[]]>([
  [{ '.nvmrc': '\uFEFF# comment\r\nv18.17.0\r\n' }, ['nodejs=18']],
  [{ '.nvmrc': 'lts/iron', '.node-version': '22' }, ['nodejs=20']],
  [{ '.python-version': '3.10.4\n3.9' }, ['python=3.10']],
  [{ '.ruby-version': 'ruby-3.3.0' }, ['ruby=3.3']],
  [{ '.ruby-version': 'jruby-9.4' }, []],
  [{ '.php-version': '8.3' }, ['php>=8.3', 'curl']],
  [{ '.dvmrc': '2.1.4' }, ['deno=2']],
  [{ 'global.json': { sdk: { version: '8.0.201' } } }, ['dotnet-sdk>=8.0.201,<8.0.300', 'dotnet-aspnetcore']],
  [
    { 'global.json': { sdk: { version: '9.0.100', rollForward: 'latestFeature' } } },
    ['dotnet-sdk=9.0', 'dotnet-aspnetcore'],
  ],
  [{ 'global.json': { title: 'Shop' } }, []],
  [{ 'rust-toolchain': '1.80.1\n' }, ['rust=1.80']],
  [{ 'rust-toolchain.toml': '[toolchain]\nchannel = "stable"' }, ['rust']],
  [
    { '.tool-versions': 'golang 1.22.3\njava temurin-21.0.2+13\nruby 3.3.0 # web\npython system' },
    ['go=1.22', 'openjdk=21', 'ruby=3.3'],
  ],
])('%j gives %j', (files, specs) => {
  expect(planOf(files).tools.map(({ spec }) => spec)).toEqual(specs);
});

test.each([
  ['lts/*', '2026-12-01', ['nodejs=26']],
  ['lts/*', '2027-09-30', ['nodejs=26']],
  ['lts/*', '2027-11-01', ['nodejs=27']],
  ['lts', '2031-01-01', ['nodejs=30']],
  ['lts/-1', '2026-12-01', ['nodejs=24']],
  ['lts/-1', '2028-12-01', ['nodejs=27']],
  ['lts/Krypton', '2030-01-01', ['nodejs=24']],
  ['lts/lithium', '2026-12-01', ['nodejs=26']],
  ['lts/zinc', '2026-12-01', []],
])('%s in .nvmrc gives on %s %j', (version, day, specs) => {
  const { tools } = planOf({ '.nvmrc': version }, undefined, day);
  expect(tools.map(({ spec }) => spec)).toEqual(specs);
});

test('the plan names the entries that it cannot follow', () => {
  const files = { '.tool-versions': 'elm 0.19', '.python-version': 'pypy3.10', 'rust-toolchain': 'nightly' };
  const said = planOf(files).recognised.join('\n');
  expect(said).toContain('`elm 0.19`. WHOOSH does not follow');
  expect(said).toContain('`python pypy3.10`. WHOOSH does not follow');
  expect(said).toContain('only stable Rust');
});

const engines = (node: string): Files => ({
  'package.json': { engines: { node }, dependencies: { a: '1' } },
});
const MAVEN = { 'pom.xml': '<release>17</release>' };

// Shell functions print what the real programs print.
test.each<[Files, string, boolean]>([
  [{ '.nvmrc': '20.11.1' }, 'node() { echo v20.0.0; }', true],
  [{ '.nvmrc': '20' }, 'node() { echo v21.0.0; }', false],
  [{ '.nvmrc': '20' }, 'node() { return 127; }', false],
  [engines('^20.19 || >=22.12'), 'node() { echo v20.9.0; }', false],
  [engines('^20.19 || >=22.12'), 'node() { echo v24.1.0; }', true],
  [engines('>=18 <30 <=20'), 'node() { echo v22.1.0; }', false],
  [engines('>=18 >=22'), 'node() { echo v20.1.0; }', false],
  [engines('<22'), 'node() { return 127; }', false],
  [{ 'go.mod': 'go 1.22.3' }, 'go() { echo go version go1.22.2 linux/amd64; }', false],
  [{ 'go.mod': 'go 1.9' }, 'go() { echo go version go1.22.2 linux/amd64; }', true],
  [MAVEN, 'javac() { echo javac 21; }', true],
  [MAVEN, 'javac() { echo javac 1.8.0_402 >&2; }', false],
])('the probe of %j with `%s` gives %s', (files, programs, fits) => {
  const { status } = spawnSync('sh', ['-c', `${programs}; ${planOf(files).tools[0]?.probe}`]);
  expect(status === 0).toBe(fits);
});

test.each<[Files, string]>([
  [{ 'setup.py': '' }, '`python`.'],
  [{ 'pyproject.toml': '[project]\nrequires-python = ">=3.9"' }, '`python>=3.9` (to fit `pyproject.toml`).'],
  [engines('^20.19 || >=22.12'), '`nodejs>=20.19 <21 or >=22.12` (to fit `package.json`).'],
])('for %j, people read which versions fit, and not the one that would be installed', (files, text) => {
  expect(planOf(files).recognised.at(-1)?.split(': ')[1]).toBe(text);
});
