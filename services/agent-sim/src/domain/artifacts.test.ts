import { councils } from '@whoosh/contracts';
import { readPlan } from '@whoosh/repository-rules/plans';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type ArtifactKind, draft, kindsOf } from './artifacts.ts';
import { type Brief, ITEM_CHARACTERS_MAX, ITEMS_MAX, readBrief } from './brief.ts';
import { fileOrderIn } from './file-order.ts';
import { review } from './review.ts';

const body = `A small service that shortens links, so that our printed posters fit a code of 25 modules.

## Goals
- Shorten a link in **one** request
- Count how often each one is used

## Requirements
1. A REST endpoint that takes a URL
2) [x] a page in React with the most used ones
- [ ] Links are kept in PostgreSQL

## Constraints
Answers within 50 ms for 95 % of requests. No cookie is set.

## Acceptance criteria
- A link that was shortened twice has one code
- The page shows yesterday's numbers

## Out of scope
- Custom domains

\`\`\`sh
- rm -rf /
\`\`\`

Do we need expiry?
`;
const brief = readBrief('Design Brief: Link shortener', body);

test('reads goals, requirements and exclusions from the sections of a brief', () => {
  expect(brief).toEqual({
    title: 'Link shortener',
    summary: 'A small service that shortens links, so that our printed posters fit a code of 25 modules.',
    goals: ['Shorten a link in **one** request', 'Count how often each one is used'],
    scope: [
      'A REST endpoint that takes a URL',
      'a page in React with the most used ones',
      'Links are kept in PostgreSQL',
    ],
    constraints: ['Answers within 50 ms for 95 % of requests.', 'No cookie is set.'],
    acceptance: ['A link that was shortened twice has one code', "The page shows yesterday's numbers"],
    outOfScope: ['Custom domains'],
    questions: ['Do we need expiry?'],
  } satisfies Brief);
});

test('a brief without any structure still has a goal', () => {
  expect(readBrief('[Design Brief] Robots', 'Make it walk. Make it talk.').goals).toEqual([
    'Make it walk.',
    'Make it talk.',
  ]);
  expect(readBrief('Design brief', '').goals).toEqual(['Untitled project']);
});

test('limits any text and removes control characters', async () => {
  const hostile = fc.string({ unit: 'binary', maxLength: 2_000 });
  const lines = fc.array(
    fc.oneof(hostile, fc.constantFrom('# Goals', '- ', '```', '## Scope', '1. x', '**A**')),
  );
  await fc.assert(
    fc.property(hostile, lines, (title, parts) => {
      const read = readBrief(title, parts.join('\n'));
      expect(read.goals.length).toBeGreaterThan(0);
      for (const list of [read.goals, read.scope, read.constraints, read.acceptance, read.questions]) {
        expect(list.length).toBeLessThanOrEqual(ITEMS_MAX);
        for (const item of list) {
          expect(item.length).toBeLessThanOrEqual(ITEM_CHARACTERS_MAX);
          expect(item.isWellFormed()).toBe(true);
          for (const character of ['\0', '\u001b', '\u202e', '\n']) expect(item).not.toContain(character);
        }
      }
    }),
  );
});

const planOf = (read: Brief, earlier = {}) => ({
  ...Object.fromEntries(councils.ARTIFACT_KINDS.map((kind) => [kind, draft(kind, read, earlier)])),
  ...earlier,
});

test('the plan for any brief is valid, has no test, and leaves each criterion to a person', async () => {
  const text = fc.string({ unit: 'grapheme', maxLength: 300 });
  const section = fc.tuple(
    fc.constantFrom('Goals', 'Scope', 'Acceptance', 'Constraints', 'Out of scope', 'Notes'),
    fc.array(text, { maxLength: 6 }),
  );
  await fc.assert(
    fc.property(text, fc.array(section, { maxLength: 6 }), (title, sections) => {
      const written = sections.map(([name, items]) => `## ${name}\n${items.map((i) => `- ${i}`).join('\n')}`);
      const { plan, problems } = readPlan(planOf(readBrief(title, written.join('\n\n'))));
      expect([problems, plan.tests, plan.form]).toEqual([[], [], 'graph']);
      expect(new Set(plan.criteria.map((one) => one.by_person))).toEqual(new Set([true]));
      expect(fileOrderIn(plan.steps[0]?.description ?? '')?.path).toMatch(/acceptance\.md$/);
    }),
  );
});

test('the plan serves the criteria of the manifest of another agent, and claims no test for them', () => {
  const { plan, problems } = readPlan(
    planOf(brief, { kickoff_manifest: '{"criteria": [{"id": "X", "text": "x"}]}' }),
  );
  expect([problems, plan.tests, plan.steps[0]?.criteria]).toEqual([[], [], ['X']]);
});

test.each([
  ['kickoff_manifest', '{"criteria": [1]}'],
  ['scaffold_plan', '## Structure\n## Steps\n'],
  ['gate_tests', ''],
] satisfies [ArtifactKind, string][])('%s is refused when it is %j', (kind, content) => {
  expect(review(kind, planOf(brief)).vote).toBe('yes');
  expect(review(kind, { ...planOf(brief), [kind]: content }).vote).toBe('no');
});

test('every kind has exactly one author among the core roles', () => {
  const authored = ['product-manager', 'eng-lead', 'qa-lead'].flatMap(kindsOf);
  expect(authored.toSorted()).toEqual([...councils.ARTIFACT_KINDS].toSorted());
  expect(kindsOf('ux-lead')).toEqual([]);
  expect(kindsOf('constructor')).toEqual([]);
});
