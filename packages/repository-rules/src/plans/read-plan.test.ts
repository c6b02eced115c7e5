import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { layersOf, planFiles, readPlan, writeGateTests } from './index.ts';

const step = (id: string, more = {}) => ({ id, title: `Build ${id}`, description: `All of ${id}.`, ...more });
const STEPS = [
  step('core', { criteria: ['C1'] }),
  step('help', { criteria: 'C2' }),
  step('docs', { depends_on: ['core', 'help'] }),
];
const CRITERIA = [
  { id: 'C1', text: 'It counts words.' },
  { id: 'C2', text: 'The help reads well.', by_person: true },
];
const TESTS = [{ criterion: 'C1', run: 'sh plan/acceptance/words.sh' }];
const VALID = {
  kickoff_manifest: JSON.stringify({ project: 'wc', criteria: CRITERIA, assumptions: ['UTF-8'] }, null, '\t'),
  seminal_decision_record: '# Decision',
  scaffold_plan: stringify({ environment: { checks: ['make test'] }, steps: STEPS }),
  gate_tests: writeGateTests(TESTS, { 'words.sh': 'exit 1\r\n' }),
};
const withSteps = (steps: unknown[], more = {}) => ({ scaffold_plan: stringify({ steps, ...more }) });

test('a plan may propose a preview, whose pages are paths of the application', () => {
  const read = (page: string) =>
    readPlan({
      ...VALID,
      ...withSteps(STEPS, { environment: { preview: { start: 'serve', pages: [page] } } }),
    });
  expect(read('/cart')).toMatchObject({
    problems: [],
    plan: { rulesFile: expect.stringContaining('start: serve') as string },
  });
  expect(JSON.stringify(read('//example.com').problems)).toContain('such as `/cart`');
});

test('a valid plan has its graph, its tests and the proposed file', () => {
  const { plan, problems } = readPlan(VALID);
  expect(problems).toEqual([]);
  expect(plan).toMatchObject({ form: 'graph', assumptions: ['UTF-8'], tests: TESTS });
  expect(plan.rulesFile).toBe('checks:\n  - make test\n');
  expect(layersOf(plan.steps).map((layer) => layer.map(({ id }) => id))).toEqual([
    ['core', 'help'],
    ['docs'],
  ]);
});

test('files with a byte order mark and CRLF read like clean ones', () => {
  const saved = Object.entries(VALID).map(([kind, text]) => [kind, `\uFEFF${text.replaceAll('\n', '\r\n')}`]);
  expect(readPlan(Object.fromEntries(saved))).toEqual(readPlan(VALID));
});

test.each([
  ['scaffold_plan', 'No step serves the criterion C2', withSteps([STEPS[0]])],
  ['scaffold_plan', 'criterion C9', withSteps([...STEPS, step('x', { criteria: ['C9'] })])],
  ['scaffold_plan', 'depends on y', withSteps([...STEPS, step('x', { depends_on: 'y' })])],
  ['scaffold_plan', 'cycle: x', withSteps([...STEPS, step('x', { depends_on: 'x' })])],
  ['scaffold_plan', 'Two steps have the id core', withSteps([...STEPS, step('core')])],
  ['scaffold_plan', 'depends-on', withSteps([...STEPS, step('x', { 'depends-on': 'core' })])],
  ['scaffold_plan', '`steps.0.title` in line 3', withSteps([step('x', { title: 'a'.repeat(81) })])],
  ['scaffold_plan', 'merge', withSteps(STEPS, { environment: { merge: 'approved' } })],
  ['kickoff_manifest', 'Did you mean criteria?', { kickoff_manifest: 'critera:\n  - id: C1\n    text: a' }],
  ['scaffold_plan', 'no valid .whoosh.yaml', withSteps(STEPS, { environment: { checks: 3 } })],
  ['scaffold_plan', 'not valid YAML', { scaffold_plan: 'steps:\n - a: [' }],
  ['gate_tests', 'C1 has no test', { gate_tests: 'tests:\n' }],
  ['gate_tests', 'no relative path', { gate_tests: writeGateTests(TESTS, { '../x.sh': '' }) }],
  ['gate_tests', 'would collect', { gate_tests: writeGateTests(TESTS, { 'test_words.py': '' }) }],
  ['gate_tests', 'would collect', { gate_tests: writeGateTests(TESTS, { 'words.test.mjs': '' }) }],
  ['kickoff_manifest', '`criteria.0` in line 1', { kickoff_manifest: '{"criteria": ["fast"]}' }],
  [
    'kickoff_manifest',
    'Two criteria',
    { kickoff_manifest: stringify({ criteria: [CRITERIA[0], CRITERIA[0]] }) },
  ],
])('%s gets the problem "%s"', (kind, text, change) => {
  expect(readPlan({ ...VALID, ...change }).problems).toEqual([{ kind, text: expect.stringContaining(text) }]);
});

test('the files of the tests leave the artifact, and the files give the same plan', () => {
  const files = planFiles('plan', VALID);
  expect(files.slice(3)).toEqual([
    { path: 'plan/gate-tests.yaml', content: writeGateTests(TESTS) },
    { path: 'plan/acceptance/words.sh', content: 'exit 1\r\n' },
  ]);
  expect(readPlan({ ...VALID, gate_tests: files[3]?.content })).toEqual(readPlan(VALID));
});

describe('a numbered list of steps', () => {
  test('runs in a line, beside any manifest and Gherkin', () => {
    const documents = {
      kickoff_manifest: 'Goals: [',
      scaffold_plan:
        '## Steps\n1. Write `a.md`.\n\n   ```md\n   # A\n     b\n   ```\n2. Next\n```\nsteps: 1\n```',
      gate_tests: 'Feature: a',
    };
    const { plan, problems } = readPlan(documents);
    expect(problems).toEqual([]);
    expect(plan.steps).toMatchObject([
      { title: 'Write a.md', description: 'Write `a.md`.\n\n```md\n# A\n  b\n```', dependsOn: [] },
      { id: '2', dependsOn: ['1'] },
    ]);
    expect(planFiles('p', documents).map(({ path }) => path)).toEqual([
      'p/kickoff-manifest.json',
      'p/scaffold-plan.md',
      'p/gate-tests.feature',
    ]);
  });

  test.each([
    ['no section', '1. Not here', []],
    ['an empty section', '## Steps\n\n## Not now\n1. Later', []],
    ['numbered lines', '# Plan\n## Steps\n1. Add **a**.\n2) Add `b`', ['Add a', 'Add b']],
    ['names', '## Steps\n1. Write `__main__.py` and `**/x`', ['Write __main__.py and **/x']],
    [
      'sentences',
      `## Steps\n1. Write the reader of a.json. ${'Then more. '.repeat(9)}`,
      ['Write the reader of a.json'],
    ],
    ['a long sentence', `## Steps\n1. ${'word '.repeat(30)}`, [`${'word '.repeat(14)}word…`]],
    ['other lists', '## Steps\n- no\n1. yes\n   1. part\n   - part', ['yes']],
    ['lower headings', '## steps\n### First\n1. a\n### Then\n2. b', ['a', 'b']],
    ['code', '## Steps\n1. a\n```\n2. code\n## Other\n```\n2. b', ['a', 'b']],
    ['a step directly below a text', '## Steps\n1. a\n\n**Then**\n2. b', ['a', 'b']],
    ['code that lacks its indent', '## Steps\n1. a\n   ```\n2. x\n   ```\n2. b', ['a', 'b']],
    ['code with a deep indent', '## Steps\n1. a\n    ```\n    ## x\n    ```\n2. b', ['a', 'b']],
    ['a megabyte of brackets', `## Steps\n1. a\n${'['.repeat(2 ** 20)}\n2. b`, ['a', 'b']],
    ['code before the section', '```\n## Steps\n1. a\n```\n## Steps\n1. b', ['b']],
  ])('%s', (_name, text, titles) => {
    expect(readPlan({ scaffold_plan: text }).plan.steps.map(({ title }) => title)).toEqual(titles);
  });

  test('with too many steps is reported, and not cut', () => {
    const { problems } = readPlan({ scaffold_plan: `## Steps\n${'1. a\n'.repeat(41)}` });
    expect(problems).toEqual([{ kind: 'scaffold_plan', text: 'It has 41 steps, and the limit is 40.' }]);
  });
});
