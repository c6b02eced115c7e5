import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isStepTrigger, stepIssue, stepMarker, STEPS_MAX, stepsOf } from './plan-steps.ts';

describe('the steps of a plan', () => {
  test.each([
    { name: 'no section', plan: '1. Not here', titles: [] },
    { name: 'an empty section', plan: '## Steps\n\n## Not now\n1. Later', titles: [] },
    {
      name: 'numbered lines',
      plan: '# Plan\n## Steps\n1. Add **a**.\n2) Add `b`',
      titles: ['Add a', 'Add b'],
    },
    { name: 'other lists', plan: '## Steps\n- no\n1. yes\n   1. part\n   - part', titles: ['yes'] },
    { name: 'lower headings', plan: '## steps\n### First\n1. a\n### Then\n2. b', titles: ['a', 'b'] },
    { name: 'code', plan: '## Steps\n1. a\n```\n2. code\n## Other\n```\n2. b', titles: ['a', 'b'] },
    { name: 'a step directly below a text', plan: '## Steps\n1. a\n\n**Then**\n2. b', titles: ['a', 'b'] },
    {
      name: 'code that lacks its indent',
      plan: '## Steps\n1. a\n   ```\n2. x\n   ```\n2. b',
      titles: ['a', 'b'],
    },
    {
      name: 'code with a deep indent',
      plan: '## Steps\n1. a\n    ```\n    ## x\n    ```\n2. b',
      titles: ['a', 'b'],
    },
    {
      name: 'a megabyte of brackets',
      plan: `## Steps\n1. a\n${'['.repeat(2 ** 20)}\n2. b`,
      titles: ['a', 'b'],
    },
    { name: 'code before the section', plan: '```\n## Steps\n1. a\n```\n## Steps\n1. b', titles: ['b'] },
  ])('$name', ({ plan, titles }) => {
    expect(stepsOf(plan).map(({ title }) => title)).toEqual(titles);
  });

  test('text and code below a numbered line belong to its step, without the indent', () => {
    const plan = '## Steps\n1. Write `a.md`.\n\n   ```md\n   # A\n     b\n   ```\n2. Next';
    expect(stepsOf(plan)[0]).toEqual({
      step: 1,
      title: 'Write a.md',
      body: 'Write `a.md`.\n\n```md\n# A\n  b\n```',
    });
  });

  test('property: any text gives numbered steps with a title, at most 20', () => {
    const lines = fc.constantFrom(
      '## Steps',
      '1. a',
      '2. ',
      '3. `',
      '```',
      '   x',
      '## End',
      '',
      '9) #3 @dev',
    );
    fc.assert(
      fc.property(fc.array(lines, { maxLength: 80 }), (text) => {
        const steps = stepsOf(text.join('\n'));
        expect(steps.length).toBeLessThanOrEqual(STEPS_MAX);
        expect(steps.map(({ step }) => step)).toEqual(steps.map((_, index) => index + 1));
        for (const { title } of steps) expect(title).not.toBe('');
      }),
    );
  });
});

test('the issue of a step keeps its code, triggers nothing else, and ends with its marker', () => {
  const step = { step: 2, title: 'Add it', body: 'Thanks @dev, see #3.\n\n```ts\nimport "@a/b";\n```' };
  const { body } = stepIssue(step, { councilId: 'c', steps: 4, brief: 7, planPath: 'docs/plan.md' });
  expect(body).toContain('import "@a/b";');
  expect(body).not.toMatch(/@dev|#3/);
  expect(body).toContain('Step 2 of 4 of the plan for #7');
  expect(body.endsWith(stepMarker('c', 2))).toBe(true);
});

describe("a label of WHOOSH's own user", () => {
  const issue = { kind: 'work' as const, author: 'whoosh', body: `Text\n${stepMarker('c', 2)}` };
  const stored = { councilId: 'c', step: 2 };
  test.each([
    { name: 'starts the stored step', issue, stored, isOrder: true },
    { name: 'starts nothing without a stored step', issue, stored: undefined, isOrder: false },
    { name: 'starts no other step', issue, stored: { councilId: 'c', step: 1 }, isOrder: false },
    { name: 'starts no council', issue: { ...issue, kind: 'brief' as const }, stored, isOrder: false },
    { name: 'needs its own issue', issue: { ...issue, author: 'dev' }, stored, isOrder: false },
    { name: 'needs the marker', issue: { ...issue, body: 'Text' }, stored, isOrder: false },
  ])('$name', ({ issue: content, stored: row, isOrder }) => {
    expect(isStepTrigger(content, 'whoosh', row)).toBe(isOrder);
  });
});
