import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readRoles } from './roles.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'roles-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const file = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};

test('each role in deploy/roles has a description, a prompt and capabilities', () => {
  const roles = readRoles([]);
  expect([...roles.keys()]).toEqual([
    'product-manager',
    'eng-lead',
    'qa-lead',
    'sec-lead',
    'devops-lead',
    'ux-lead',
  ]);
  for (const role of roles.values()) {
    expect(role.description && role.system_prompt).toBeTruthy();
    expect(role.defaults?.capabilities?.length).toBeGreaterThan(0);
  }
});

test('an own file changes the fields that it names, and keeps the other fields and roles', () => {
  const shipped = readRoles([]);
  const own = file('own.yaml', 'roles: [{id: qa-lead, image: "qa:1", defaults: {expertise: [doubt]}}]');
  const roles = readRoles([own]);
  const before = shipped.get('qa-lead');
  expect(roles.get('qa-lead')).toEqual({
    ...before,
    image: 'qa:1',
    defaults: { ...before?.defaults, expertise: ['doubt'] },
  });
  expect(roles.get('eng-lead')).toEqual(shipped.get('eng-lead'));
});

test.each([
  ['security-lead', 'Did you mean sec-lead?'],
  ['engineering-lead', 'Did you mean eng-lead?'],
  ['poet', 'Known are: product-manager, eng-lead'],
])('the role %s gets a warning', (id, cure) => {
  const warnings: string[] = [];
  readRoles([file('own.yaml', `roles:\n  - id: ${id}`)], undefined, (warning) => warnings.push(warning));
  expect(warnings).toEqual([expect.stringContaining(`line 2: no council has a seat for ${id}. ${cure}`)]);
});

test('fields of role files for CHORUS are accepted', () => {
  const defaults = '{models: [llama3.1], max_tasks: 3}';
  const own = file(
    'own.yaml',
    `roles: [{id: qa-lead, name: Tester, tags: [quality], defaults: ${defaults}}]`,
  );
  expect(readRoles([own]).get('qa-lead')?.name).toBe('Tester');
});

test.for([
  { name: 'does not exist', text: undefined, problem: /none\.yaml .*ENOENT/ },
  { name: 'is not YAML', text: 'roles: [', problem: /own\.yaml, line 1: not valid YAML/ },
  {
    name: 'has a role without an id',
    text: 'roles: [{name: Poet}]',
    problem: /own\.yaml, `roles.0.id` in line 1: this key is missing/,
  },
  {
    name: 'has a misspelt field',
    text: 'roles: [{id: qa-lead, system_promt: x}]',
    problem: /own\.yaml, .* line 1: .*did you mean `system_prompt`/,
  },
  {
    name: 'has a wrong value',
    text: 'roles: [{id: qa-lead, defaults: {expertise: doubt}}]',
    problem: /own\.yaml, `roles.0.defaults.expertise` in line 1: expected a list/,
  },
])('the error names the file, the line and the field of a file that $name', ({ text, problem }) => {
  const path = text === undefined ? join(directory, 'none.yaml') : file('own.yaml', text);
  expect(() => readRoles([path])).toThrow(problem);
});
