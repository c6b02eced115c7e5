import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readRulesFile } from './read-rules-file.ts';
import { rulesJsonSchema } from './rules-file.ts';

const EMPTY = { services: {}, env: {}, secrets: [], limits: {}, paths: { protected: [], allowed: [] } };

const ENVIRONMENT = `
tools: [python=3.12, postgresql=17]     # installed without root
install: {run: uv sync, key: [uv.lock]}
setup: make generate
services:
  db: {run: 'scripts/test-db {port}', ready: port}
env: {DATABASE_URL: 'postgres://localhost:{db.port}/test'}
secrets: [NPM_TOKEN]
image: registry.example.com/android:3
`;

test.each([undefined, '', '# nothing\n', 'env:\n  # A: b\nchecks:\n'])('%j sets nothing', (source) => {
  expect(readRulesFile(source)).toEqual(EMPTY);
});

test('a file declares its environment', () => {
  expect(readRulesFile(ENVIRONMENT)).toEqual({
    ...EMPTY,
    tools: ['python=3.12', 'postgresql=17'],
    install: { run: 'uv sync', key: ['uv.lock'] },
    setup: 'make generate',
    services: { db: { run: 'scripts/test-db {port}', ready: 'port' } },
    env: { DATABASE_URL: 'postgres://localhost:{db.port}/test' },
    secrets: ['NPM_TOKEN'],
    image: 'registry.example.com/android:3',
  });
});

test('a file sets checks, an agent, limits and paths', () => {
  const source = `
checks: [npm test, { name: lint, run: npm run lint, report: ./out/*.xml }]
agent: claude
branch_prefix: feat/
limits: { turn_minutes: 10, task_minutes: 1000, files: 5000 }
paths: { protected: [legal/] }`;
  expect(readRulesFile(source)).toEqual({
    ...EMPTY,
    checks: ['npm test', { name: 'lint', run: 'npm run lint', report: 'out/*.xml' }],
    agent: 'claude',
    branch_prefix: 'feat/',
    limits: { turn_minutes: 10, task_minutes: 1000, files: 5000 },
    paths: { protected: ['legal/'], allowed: [] },
  });
});

test('variables keep their spelling, and braces of other programs stay text', () => {
  const source = `env:
  A: &version 3.10
  B: 007
  C: True
  D:
  E: *version
  F: '{"a": 1} \${server.port} {name}'
  G: |
    two
    lines
`;
  expect(readRulesFile(source)).toHaveProperty('env', {
    A: '3.10',
    B: '007',
    C: 'True',
    D: '',
    E: '3.10',
    F: '{"a": 1} ${server.port} {name}',
    G: 'two\nlines\n',
  });
});

test.each([
  ['a byte order mark', `\uFEFF${ENVIRONMENT}`],
  ['CRLF', ENVIRONMENT.replaceAll('\n', '\r\n')],
  ['UTF-16 LE', Buffer.from(`\uFEFF${ENVIRONMENT}`, 'utf16le').toString()],
  ['UTF-16 BE', Buffer.from(`\uFEFF${ENVIRONMENT}`, 'utf16le').swap16().toString()],
])('a file with %s reads like a clean one', (_, source) => {
  expect(readRulesFile(source)).toEqual(readRulesFile(ENVIRONMENT));
});

test.each([
  ['checks: [', /^it is not valid YAML/],
  ['setup: *missing', /^it is not valid YAML.*missing/],
  ['setup: a\0', /save it as UTF-8/],
  ['- a', 'the file: expected keys with values'],
  ['setup: a\ncheck: npm test', '`check` in line 2: unknown key (did you mean `checks`?)'],
  ['install: {run: a, keys: [b]}', '`install.keys` in line 1: unknown key (did you mean `key`?)'],
  ['services: {db: {run: a, image: b}}', 'unknown key (the keys here are run, ready)'],
  ['checks:\n  - a\n  - run: x', '`checks.1.name` in line 3: this key is missing'],
  ['checks: npm test', '`checks` in line 1: expected a list'],
  ['setup: true', 'expected a text, or false (put a text into quotes)'],
  ['limits: {files: 0}', '`limits.files`'],
  ['tools: [node=20]', 'conda-forge calls it `nodejs`'],
  ['tools: [bioconda::samtools]', 'a package of conda-forge'],
  ['tools: [--offline]', 'a package of conda-forge'],
  ['install: {run: a, key: [../b]}', '`install.key.0` in line 1: it must be relative'],
  ['path: [/usr/bin]', 'it must be relative'],
  ['env: {PATH: bin}', 'under `path`'],
  ['env: {HOME: /}', '`env.HOME` in line 1: WHOOSH sets this variable itself'],
  ['env: {A: [b]}', '`env.A` in line 1: expected a text'],
  ['secrets: [WHOOSH_AGENT_TOKEN]', 'WHOOSH sets this variable itself'],
  ['secrets: [A=b]', 'a name has letters'],
  ['secrets: [A]\nenv: {A: b}', '`env` sets `A` too'],
  [
    "services: {redis: {run: 'a {port}'}}\nenv: {A: '{reds.port}'}",
    '`{reds.port}` names no service (did you mean `redis`?)',
  ],
  ['services: {db: {run: postgres}}', 'pass `{port}` to the server'],
  ['image: a b', 'the name of an image'],
  ['{a: 1, b: 1, c: 1, d: 1, e: 1, f: 1, g: 1}', /; and 2 more$/],
])('%j is reported', (source, problem) => {
  expect(readRulesFile(source)).toMatch(problem);
});

test.each(['a b/', '/a', '-a', 'a//', 'a..b', 'a/.b', 'a.lock/', 'refs/heads/', 'a~', ''])(
  'the branch prefix %j is rejected',
  (prefix) => expect(readRulesFile(`branch_prefix: '${prefix}'`)).toMatch('the beginning of a branch name'),
);

test('the published JSON Schema is current (run `make gen`)', () => {
  expect(readFileSync(new URL('../../whoosh.schema.json', import.meta.url), 'utf8')).toBe(rulesJsonSchema());
});
