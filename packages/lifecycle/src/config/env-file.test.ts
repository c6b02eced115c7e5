import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as z from 'zod';
import { parseEnvFile } from './env-file.ts';
import { readEnv, readSwitch } from './env.ts';
import { loadEnvFiles, readEnvFile } from './read-files.ts';
import { unknownVariableWarnings } from './unknown-variables.ts';

const parse = (text: string) => parseEnvFile(text, '.env', '/srv/me');
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

function withFile<Result>(content: string | Buffer, use: (path: string) => Result, name = '.env'): Result {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-env-'));
  writeFileSync(join(folder.path, name), content);
  return use(join(folder.path, '.env'));
}

const FORMS: [string, (text: string) => string | Buffer][] = [
  ['a byte order mark', (text) => `\uFEFF${text}`],
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['CR', (text) => text.replaceAll('\n', '\r')],
  ['UTF-16 LE', (text) => utf16(`\uFEFF${text}`)],
  ['UTF-16 BE', (text) => utf16(`\uFEFF${text}`).swap16()],
  ['UTF-16 without a mark', utf16],
  ['Windows-1252', (text) => Buffer.from(text.replace('€', '\x80'), 'latin1')],
];

test.each(FORMS)('.env and a file with a secret read the same with %s', (_, save) => {
  expect(withFile(save('A=5\nB="ä€\nb"\n'), readEnvFile).values).toEqual({ A: '5', B: 'ä€\nb' });
  const read = (path: string) => readEnv(z.object({ KEY: z.string() }), { KEY_FILE: path });
  expect(withFile(save('ä€\nb \n'), read)).toEqual({ KEY: 'ä€\nb' });
});

test.each([
  ['export A=b', 'b'],
  ['set A=b', 'b'],
  ['$env:A = "b"', 'b'],
  ['\t A\u00A0=\tb \u00A0\u200B', 'b'],
  ['A=b c # why', 'b c'],
  ['A= # empty', ''],
  ['A=b=c', 'b=c'],
  ["A='b#c $HOME\\n' # why", 'b#c $HOME\\n'],
  ['A="b\\nc"', 'b\nc'],
  ['A="{\\"b\\": 1}"', '{"b": 1}'],
  ['A="C:\\dir\\"', 'C:\\dir\\'],
  ['A=“b c”', 'b c'],
  ['A=‘b’', 'b'],
  ["A=it's", "it's"],
  ['A="x\nAB==\n# y"', 'x\nAB==\n# y'],
  ['A=~/work', '/srv/me/work'],
  ['A=b\nA=b', 'b'],
])('%j sets A to %j', (text, value) => {
  expect(parse(text)).toMatchObject({ values: { A: value }, problems: [], warnings: [] });
});

test.each([
  ['A=1\nWHOOSH_BUDGET_DAY: 5', 'line 2: this line is no setting. Write WHOOSH_BUDGET_DAY=value'],
  ['hunter2', 'line 1: this line is no setting. Write NAME=value'],
  ['A="hunter2\nB_C="d"', 'line 1: the value of A has no closing quote'],
  ['A="hunter2" x', 'line 1: the value of A goes on after its closing quote'],
  ['A=1\nB\0=\0', 'line 2: this is not text'],
])('%j is refused without its value', (text, problem) => {
  expect(parse(text).problems).toEqual([expect.stringContaining(`.env, ${problem}`)]);
  expect(parse(text).problems.join()).not.toContain('hunter2');
  expect(() => withFile(text, readEnvFile)).toThrow(problem);
});

test('a value without quotes ends before #, as in all releases, and gets a warning', () => {
  expect(parse('A=hunter2#x')).toMatchObject({
    values: { A: 'hunter2' },
    warnings: [expect.stringContaining('line 1: the value of A ends before its #')],
  });
});

test('loading keeps the environment, and warns with file and line', () => {
  const env = { KEPT: 'shell' };
  const text = 'KEPT=file\nA=1\nA=2\nB=${HOME}/x\nWHOOSH_BUGDET_TOTAL=5\nGITEA_TOKEN=x\nHTTPS_PROXY=x';
  const warnings = withFile(text, (path) => loadEnvFiles([path], env));
  expect(warnings.map((warning) => warning.replace(/^.*\.env, /, ''))).toEqual([
    'line 3: A is also set in line 2. The later value holds. Remove one of both lines',
    expect.stringMatching(/^line 4: the value of B .* not expanded/),
    'line 6: GITEA_TOKEN is no setting of WHOOSH. Did you mean WHOOSH_GITEA_TOKEN?',
    'line 5: WHOOSH_BUGDET_TOTAL is no setting of WHOOSH. Did you mean WHOOSH_BUDGET_TOTAL?',
  ]);
  expect(env).toMatchObject({ KEPT: 'shell', A: '2', WHOOSH_START_WARNINGS: warnings.join('\n') });
});

test('.env.txt in place of .env gets a warning', () => {
  expect(withFile('A=1', readEnvFile, '.env.txt').warnings).toEqual([expect.stringContaining('Rename it')]);
});

test.each([
  ['whoosh_budget_total', 'WHOOSH_BUDGET_TOTAL'],
  ['WOOSH_BUDGET_TOTAL', 'WHOOSH_BUDGET_TOTAL'],
  ['WHOOSHBUDGET_TOTAL', 'WHOOSH_BUDGET_TOTAL'],
  ['BACKBAET_TEMPO_BMP', 'BACKBEAT_TEMPO_BPM'],
  ['DEV_SAMPEL', 'DEV_SAMPLE'],
  ['DVE_SAMPLE', 'DEV_SAMPLE'],
  ['NATS_ULR', 'NATS_URL'],
])('%s is taken for %s', (name, meant) => {
  expect(unknownVariableWarnings({ [name]: '1' })).toEqual([expect.stringContaining(`mean ${meant}?`)]);
});

test('variables of other programs and of commands get no warning', () => {
  const names = 'PATH GITEA_TOKEN DEVELOPER_DIR http_proxy WHOOSH_URL WHOOSH_TOKEN_FILE DEV_PULSES HOME';
  expect(unknownVariableWarnings(Object.fromEntries(names.split(' ').map((name) => [name, '1'])))).toEqual(
    [],
  );
});

test('a switch has the same forms everywhere, and any other value is an error', () => {
  const read = (value: string) => readSwitch({ X: value }, 'X', true);
  expect(['False', 'no', '0', 'OFF ', 'Yes', ''].map(read)).toEqual([false, false, false, false, true, true]);
  for (const value of ['flase', 'constructor']) expect(() => read(value)).toThrow('X: must be true or false');
});

test('a file with YAML keeps its first lines and its indent', () => {
  const read = (path: string) =>
    readEnv(z.object({ WHOOSH_AGENTS: z.string() }), { WHOOSH_AGENTS_FILE: path });
  expect(withFile('\r\n  a: 1\r\n  b: 2', read)).toEqual({ WHOOSH_AGENTS: '\n  a: 1\n  b: 2' });
});
