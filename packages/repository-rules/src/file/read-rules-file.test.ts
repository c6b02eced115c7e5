import { secrets } from '@whoosh/contracts';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { misnamedRulesFiles } from './misnamed-files.ts';
import { readRulesFile, rulesFileNotices } from './read-rules-file.ts';
import { rulesJsonSchema } from './rules-file.ts';

const EMPTY = {
  untested_changes: 'off',
  services: {},
  env: {},
  secrets: [],
  limits: {},
  paths: { protected: [], allowed: [] },
};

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
  ['checks: [', /^line 1: not valid YAML: a quote or a bracket is not closed/],
  ['setup: *missing', /^line 1: not valid YAML.*anchor/],
  ['setup: a\0', /save it as UTF-8/],
  ['- a', 'line 1: expected keys with values'],
  ['setup: a\ncheck: npm test', '`check` in line 2: unknown key (did you mean `checks`?)'],
  ['install: {run: a, keys: [b]}', '`install.keys` in line 1: unknown key (did you mean `key`?)'],
  ['services: {db: {run: a, image: b}}', 'unknown key (the keys here are run, ready, server,'],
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
  [`secrets: [${Array.from({ length: secrets.SECRETS_MAX + 1 }, (_, at) => `S${at}`).join()}]`, '50'],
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

test.each([
  ['paths:\n  protected:\n    - *.lock', /^line 3: .*single quotes, as in `'\*\.lock'`/],
  ['paths:\n  protected: [**/x.json]', /^line 2: .*begins with `\*`/],
  ['checks:\n  - a\n  - echo "a: b"', /^`checks.1` in line 3: .*`: ` inside it begins a key.*single quotes/],
  ['review: always\nsetup: echo "a: b"', /^line 2: .*`: ` inside a value begins a key/],
  ['checks:\n  - ! grep -r debugger src', /^`checks.0` in line 2: YAML drops `!`/],
  ['checks:\n  - [ -f x ] && make', /^line 2: .*single quotes/],
  ['checks:\n  - "./a b" --fast', /^line 2: .*single quotes/],
  ['checks:\n  - echo "see #12"', /^`checks.0` in line 2: ` #` begins a comment/],
  ['checks: [pytest -k a,b]', /^`checks.0` in line 1: the comma ends this entry/],
  ['checks:\n  - make a\n    - make b', /^`checks.0` in line 2: the next `-` is indented further/],
  ['checks:\n\t- make', /^line 2: .*tab. Use spaces/],
  ['setup: make\n  review: never', /^line 2: .*the indent of this line is wrong/],
  ['setup: "make\nreview: never\n', /^line 1: .*not closed/],
  ['setup: a\nsetup: b', /^line 2: .*twice/],
  ['setup: a\nreview:never', /^line 2: .*with a space after the sign/],
  ['paths:\nprotected: [a]', /^`protected` in line 2: .*indent it below `paths`/],
  ['limits:\n  files: 3\n  checks: [a]', /^`limits.checks` in line 3: .*indent it less/],
  ['upkeep:\n  shedules:', /did you mean `schedules`/],
  ['services:\n  db:\n    run:', /^`services.db.run`/],
  ['Checks: [a]', /did you mean `checks`/],
  ['review: no', /^`review` in line 1: expected .*never/],
  ['merge: aproved', /did you mean `approved`/],
  ['setup: yes', /^`setup` in line 1: expected a text, or false/],
  ['agent: Claude', /^`agent` in line 1: .*small letters/],
  ['limits: {turn_minutes: 10m}', /expected a number, such as 10 or 0.5, without a unit/],
])('%j is refused with line and cure', (source, problem) => {
  expect(readRulesFile(source)).toMatch(problem);
});

test.each([
  ['install: no\nsetup: Off', { install: false, setup: false }],
  [
    'upkeep:\n  check_heads: yes\n  schedules:\n  # - name: a',
    { upkeep: { check_heads: true, schedules: [] } },
  ],
  ['upkeep:\n  failed_updates:\n  red_branch: # fix', { upkeep: { failed_updates: [], red_branch: 'off' } }],
  ['paths:\n  protected:\n  allowed: [a]\nlimits:\n  files:', { paths: { protected: [], allowed: ['a'] } }],
  [
    'install:\n  run: a\n  key:\nchecks:\n- name: 1\n  run: b\n  report:',
    { install: { run: 'a' }, checks: [{ name: '1' }] },
  ],
  ['setup:\ninstall:\nreview:\nenv:\n  EMPTY:', { env: { EMPTY: '' } }],
  ['setup: "false"', { setup: 'false' }],
  ['checks: [{name: 1.10, run: true}]', { checks: [{ name: '1.10', run: 'true' }] }],
  ['env: {on: no, True: 1.10, B: null}', { env: { on: 'no', True: '1.10', B: 'null' } }],
  ['limits: {files: "20", turn_minutes: 1.50}', { limits: { files: 20, turn_minutes: 1.5 } }],
  ['paths:\n  protected: [“*.lock”, ‘a, b’]', { paths: { protected: ['*.lock', 'a, b'] } }],
  ['checks:\u00A0\n\u00A0\u00A0-\u00A0npm\u00A0test\n  - "a\u00A0b"', { checks: ['npm test', 'a\u00A0b'] }],
  ['---\nchecks: [a,b] # it\'s "fine"\n---\n', { checks: ['a', 'b'] }],
])('%j means what it seems to', (source, expected) => {
  expect(readRulesFile(source)).toMatchObject(expected);
});

test.each([
  ['setup:\n  npm ci\n  npm run build', '`setup` in line 1: YAML joins these lines'],
  ['checks:\n  - pytest -k “a b”', '`checks.0` in line 2: a shell does not understand typographic'],
  ['env:\n  A: b\n  setup: make', '`env.setup` in line 3: this sets a variable'],
  ["env: {A: '{chekout}/a'}", 'did you mean `{checkout}`'],
  ['paths:\n  protected:\n    - a, b', 'this is one pattern'],
])('%j is used, with a notice', (source, notice) => {
  expect(rulesFileNotices(source)).toEqual([expect.stringContaining(notice)]);
});

test.each([ENVIRONMENT, 'setup: |\n  a\n  b', 'setup: >\n  a &&\n  b\n  --fast'])(
  '%j gets no notice',
  (source) => {
    expect(rulesFileNotices(source)).toEqual([]);
  },
);

test.each([
  [true, ['.whoosh.yml', '.Whoosh.yaml', '.woosh.yaml', '.whoosh.yaml.txt', '.whoosh.yam']],
  [false, ['whoosh.yaml', '.gitea/whoosh.yml']],
  [undefined, ['.whoosh.yaml', '.whoosh.yaml.bak', '.gitea/workflows/whoosh.yml', 'a/.whoosh.yaml']],
])('whether a file is certainly misnamed is %s for %j', (isCertain, paths) => {
  expect(paths.map((path) => misnamedRulesFiles([path])[0]?.isCertain)).toEqual(paths.map(() => isCertain));
});

test('the published JSON Schema is current (run `make gen`)', () => {
  expect(readFileSync(new URL('../../whoosh.schema.json', import.meta.url), 'utf8')).toBe(rulesJsonSchema());
});
