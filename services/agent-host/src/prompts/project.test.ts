import { type project, type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { projectPrompt } from './project.ts';
import { reviewPrompt } from './review.ts';

const known: project.ProjectWork = {
  brief_id: 'b',
  brief_attempt: 1,
  step: 2,
  kind: 'planned',
  brief: { number: 1, title: 'Design Brief: Links', body: 'Shorten links.\n```sh\nlinks add\n```' },
  question: { text: 'How long?', proposal: 'Six letters.', answer: 'Four letters.' },
  comments: [{ author: 'dev', body: 'Links can expire.', path: null }],
  assumptions: ['One user.'],
  out_of_scope: ['Statistics'],
  folder: 'docs/kickoff/1-links',
  decisions: 'Store them in SQLite.',
  criteria: [
    { id: 'C1', text: 'A link can be added', by_person: false },
    { id: 'C2', text: 'Links can be listed', by_person: false },
  ],
  own_criteria: ['C1'],
  steps: [
    { step: 1, title: 'Store', status: 'merged', criteria: ['C1'], summary: 'Adds `store.py`.' },
    { step: 3, title: 'List', status: 'in_work', criteria: ['C1', 'C2'], description: 'Write list.py.' },
    { step: 4, title: 'Export', status: 'skipped', criteria: [] },
    { step: 5, title: 'Import', status: 'dropped', criteria: [] },
  ],
  acceptance: {
    folder: 'docs/kickoff/1-links',
    tests: [{ criterion: 'C1', run: 'sh add.sh' }],
    required: [],
  },
};

test('the reviewer of a step gets its project, and only the step is the task', () => {
  const body =
    'Add links. WHOOSH starts this step by itself. To skip it, close it.\n\n<!-- whoosh:step:c:2 -->';
  const task = { number: 4, title: 'Add', body, rounds: [], feedback: [], project: known };
  const nothing = { files: [], proposals: [], notices: [], earlier: undefined };
  const prompt = reviewPrompt({
    ...nothing,
    task: task as unknown as work.TaskWork,
    from: 'a',
    to: 'b',
    diff: '',
  });
  expect([...prompt.matchAll(/<order-\w+>([^]*?)<\/order-/g)].map(([, text]) => text)).toEqual([
    '\n# Add\n\nAdd links.\n',
  ]);
  for (const part of [
    /<brief-\w+>\n# Design Brief: Links\n\nShorten links/,
    /<decisions-\w+>\nStore them in SQLite/,
    /- C1: A link can be added\n {2}It also needs step 3,.*\n {2}Test: sh add.sh/,
    /finished.*\n\n<steps-\w+>\n- Step 1 \(merged\): Store\n {2}Adds `store.py`/,
    /skipped.*\n\n<steps-\w+>\n- Step 4/,
    /at the same time.*\n\n<steps-\w+>\n- Step 3.*\n {2}Write list.py/,
    /# Added to the brief[^]*The person decided: Four letters\.\n\ndev: Links can expire\./,
    /- Assumed: One user\.\n- Out of scope: Statistics/,
    /# The criteria of other steps[^<]*<criteria-\w+>\n- C2: Links can be listed\n</,
    /Judge this step, not the whole brief/,
  ])
    expect(prompt).toMatch(part);
  expect(prompt).not.toMatch(/Import/);
});

test('an executor reads a criterion only once, unless the plan has changed it', () => {
  const promptFor = (text: string) =>
    projectPrompt({ project: { ...known, steps: [] }, body: `- **C1**: ${text}` }).join('\n');
  expect(promptFor('A link can be added')).not.toContain('C1');
  expect(promptFor('An older text')).toContain('- C1: A link can be added\n</');
});

test('long texts are shortened, and every step keeps its title', () => {
  const long = 'x'.repeat(300_000);
  const steps = Array.from({ length: 60 }, (_, at) => ({
    ...known.steps[0]!,
    title: `T${at}.`,
    summary: long,
  }));
  const prompt = projectPrompt({ body: '', project: { ...known, steps, decisions: long } }).join('\n');
  expect(prompt.length).toBeLessThan(60_000);
  expect(prompt).toContain('T59.');
  expect(projectPrompt({ body: '' })).toEqual([]);
});
