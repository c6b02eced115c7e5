import { readdirSync, readFileSync } from 'node:fs';
import { ConfigError } from '@whoosh/lifecycle/config';
import { expect, test } from 'vitest';
import { workloadKeys } from './domain/workload.ts';
import { parseWorkload } from './workload-file.ts';

const FOLDER = new URL('../workloads/', import.meta.url);
const EXAMPLES = readdirSync(FOLDER).filter((name) => name.endsWith('.yaml'));
const DEFAULT = readFileSync(new URL('default.yaml', FOLDER), 'utf8');

function complaints(text: string): readonly string[] {
  try {
    parseWorkload(text, 'my.yaml');
  } catch (cause) {
    if (cause instanceof ConfigError) return cause.problems;
    throw cause;
  }
  return [];
}

/** The default workload with one line replaced, and the number of that line. */
function changed(line: RegExp, to: string): { text: string; at: number } {
  const lines = DEFAULT.split('\n');
  const index = lines.findIndex((each) => line.test(each));
  expect(index).toBeGreaterThanOrEqual(0);
  lines.splice(index, 1, ...(to === '' ? [] : [to]));
  return { text: lines.join('\n'), at: index + 1 };
}

test.each([
  [
    'no number',
    /^ {2}broken:/,
    '  broken: often',
    3,
    'promises.broken is "often"; valid: a share between 0 and 1',
  ],
  ['a share above 1', /^ {2}failed:/, '  failed: 5', 3, 'task.failed is 5; valid: a share between 0 and 1'],
  [
    'a typing error',
    /^ {2}planning_beats:/,
    '  planing_beats: [1, 3]',
    3,
    'task.planing_beats is not a key of a workload; valid: planning_beats',
  ],
  [
    'an unknown section',
    /^name:/,
    'name: x\norchestra: {}',
    0,
    'orchestra is not a key of a workload; valid: one of name, task, help, promises, claims, silence',
  ],
  [
    'beats the wrong way round',
    /^ {2}slip_beats:/,
    '  slip_beats: [4, 1]',
    3,
    'promises.slip_beats is [4,1]: the first number may not be larger than the second',
  ],
  [
    'one number for beats',
    /^ {2}idle_beats:/,
    '  idle_beats: 3',
    3,
    'task.idle_beats is 3; valid: least and most beats, such as [0, 3], each 0 … 1000',
  ],
  [
    'half a beat',
    /^ {2}reviewing_beats:/,
    '  reviewing_beats: [0.5, 1]',
    3,
    'task.reviewing_beats is [0.5,1]; valid: least and most beats',
  ],
  [
    'no beats of planning',
    /^ {2}planning_beats:/,
    '  planning_beats: [0, 0]',
    3,
    'task.planning_beats is [0,0]; valid: least and most beats, such as [1, 3], each 1 … 1000',
  ],
  ['an empty name', /^name:/, 'name: ""', 1, 'name is ""; valid: a name of 1 … 64 characters'],
  ['shares that are more than 1 together', /^ {2}silent:/, '  silent: 0.999', 0, 'claims is {'],
])('a workload with %s is rejected with key, place and valid values', (_name, line, to, column, message) => {
  const { text, at } = changed(line, to);
  const messages = complaints(text).join('\n');
  expect(messages).toContain(message);
  if (column > 0) expect(messages).toContain(`my.yaml:${at}:${column}: `);
});

test('a missing key is named at the line of its section', () => {
  const { text } = changed(/^ {2}blocked:/, '');
  const section = text.split('\n').findIndex((line) => line === 'task:') + 1;
  expect(complaints(text)).toEqual([
    `my.yaml:${section}:1: task.blocked is missing; valid: a share between 0 and 1, such as 0.1`,
  ]);
});

test('all problems are reported at once', () => {
  const messages = complaints('name: half\ntask:\n  failed: 0.1\nhelp:\n  share: 2\n');
  expect(messages.filter((line) => line.includes('is missing')).length).toBeGreaterThan(5);
  expect(messages).toContain('my.yaml:5:3: help.share is 2; valid: a share between 0 and 1, such as 0.1');
});

test.each([
  ['nothing', '', 'my.yaml:1:1: name is missing'],
  ['a list', '- 1\n- 2\n', 'my.yaml:1:1: The workload is not a list of keys'],
  ['the same key twice', `${DEFAULT}\nname: again\n`, 'not valid YAML: this key is there twice'],
  ['an open bracket', 'name: x\ntask: [1, 2\n', 'my.yaml:2:7: not valid YAML: '],
])('a file with %s is rejected', (_name, text, message) => {
  expect(complaints(text).join('\n')).toContain(message);
});

test.each(EXAMPLES)('the example %s is valid', (file) => {
  expect(parseWorkload(readFileSync(new URL(file, FOLDER), 'utf8'), file).name).not.toBe('');
});

test('the README lists every key and every example', () => {
  const readme = readFileSync(new URL('../workloads/README.md', import.meta.url), 'utf8');
  for (const { path } of workloadKeys()) expect(readme).toContain(`\`${path.join('.')}\``);
  for (const file of EXAMPLES) expect(readme).toContain(`\`${file}\``);
});
