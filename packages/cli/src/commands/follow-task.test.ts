import type { briefs, tasks } from '@whoosh/contracts';
import { briefView, criterionView, stepView, taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { briefText, type Until } from '../domain/brief-text.ts';
import { followTask } from './follow-task.ts';

const PULL = { number: 2, url: 'http://g/pulls/2', state: 'open', checks: 'none' } as const;
const MERGED = { status: 'completed', pull_request: { ...PULL, state: 'merged' } } as const;
const QUESTION = {
  text: '?',
  proposal: '!',
  state: 'open',
  answer_by: '2026-01-01T00:00:00Z',
  answer: null,
} as const;

type Moment =
  | { readonly task?: Partial<tasks.TaskView>; readonly brief?: Partial<briefs.BriefView> }
  | 'outage';

const PLANNING: Moment = { brief: { text: 'the authors write' } };
const IN_REVIEW: Moment = {
  task: { status: 'completed', pull_request: PULL },
  brief: { stage: 'plan_in_review', text: 'the plan waits', needs: ['**Review** \\#2.'] },
};
const BUILDING: Moment = { task: MERGED, brief: { stage: 'building', text: '0 of 1 step merged' } };
const DONE: Moment = {
  task: MERGED,
  brief: { stage: 'done', text: 'all pass', criteria: [criterionView('C1', { status: 'passed' })] },
};

/** The REST API shows one moment after each wait. */
async function follow(moments: readonly Moment[], until: Until, { hasBriefs = true } = {}) {
  const lines: string[] = [];
  let now = 0;
  const entry = { id: 'a', name: 'n', at: '2026-01-01T00:00:00Z', by: 'monitor', from: null };
  const get = async (path: string) => {
    const moment = moments[now];
    if (moment === undefined) throw new Error('The command has not ended.');
    if (moment === 'outage') throw new CliError(EXIT.unavailable, 'No answer.');
    const brief = moment.brief && briefView(moment.brief);
    if (path.endsWith('/details')) return { task: taskView({ kind: 'brief' }) };
    if (path.includes('/tasks/')) return taskView({ kind: 'brief', ...(brief && { brief }), ...moment.task });
    if (path.includes('/briefs/') && !hasBriefs) throw new CliError(EXIT.notFound, 'No route.');
    if (path.includes('/briefs/')) return brief;
    const deployment = { ...entry, entity: 'deployment', revision: now, to: 'wanted', reason: '' };
    const stage = brief && { ...entry, entity: 'brief', revision: now, to: brief.stage, reason: brief.text };
    return { items: stage ? [stage, deployment] : [deployment] };
  };
  const write = (line: string) => void lines.push(line);
  const wait = async () => void (now += 1);
  const context = { rest: { get }, terminal: { write, writeError: write }, nowMs: () => now, wait };
  const code = await followTask(context as unknown as Context, 'a', until).then(
    () => 0,
    (error: CliError) => (write(error.message), error.exitCode),
  );
  return { code, out: lines.join('\n') };
}

test('a brief is followed through all stages and an outage, without deployments', async () => {
  const { code, out } = await follow([{}, PLANNING, IN_REVIEW, IN_REVIEW, 'outage', BUILDING, DONE], 'end');
  expect(code).toBe(0);
  expect(out).toMatch(/Planning: the authors write[^]*Plan in review[^]*Building[^]*is done[^]*C1 +passes/);
  expect(out.match(/For you: Review #2\./g)).toHaveLength(1);
  expect(out).not.toContain('deployment');
});

const needsYou = (task: Partial<tasks.TaskView>, more: Partial<briefs.BriefView> = {}): Moment => ({
  task,
  brief: { stage: 'needs_you', needs: ['Do it.'], ...more },
});

test.each<[string, Moment[], Until, number, string]>([
  ['the plan', [PLANNING, IN_REVIEW], 'plan', 0, `waits for your review: ${PULL.url}`],
  ['a merged plan', [BUILDING], 'plan', 0, 'The plan is merged (building'],
  ['a plan without a coding agent', [needsYou({ status: 'completed' })], 'plan', 0, 'councils read'],
  ['a plan without a coding agent', [needsYou({ status: 'completed' })], 'end', 1, 'Do it.'],
  ['a failed council', [needsYou({ status: 'waiting' })], 'plan', 1, 'Do it.'],
  ['open criteria', [needsYou(MERGED, { open: ['Step 2 was skipped'] })], 'end', 1, 'Step 2 was skipped'],
  ['the end after a question', [needsYou({}, { question: QUESTION }), DONE], 'end', 0, 'For you: Do it.'],
  ['the end after the result', [needsYou(MERGED, { result: PULL }), DONE], 'end', 0, 'is done'],
  ['a closed issue', [{ task: MERGED, brief: { stage: 'cancelled' } }], 'end', 1, 'is cancelled'],
  [
    'the plan of an older WHOOSH',
    [{}, { task: { status: 'completed', pull_request: PULL } }],
    'end',
    0,
    PULL.url,
  ],
  ['no answer at the start', ['outage'], 'end', 3, 'No answer.'],
])('following ends at %s (%#)', async (_name, moments, until, code, text) => {
  expect(await follow(moments, until)).toEqual({ code, out: expect.stringContaining(text) as string });
});

test('the summary of the task is enough when the gateway has no route for briefs', async () => {
  expect(await follow([BUILDING, DONE], 'end', { hasBriefs: false })).toMatchObject({ code: 0 });
});

test('a brief is shown with its dependencies, evidence and needs', () => {
  const steps = [stepView(3, { issue: 7, depends_on: [1, 2], reason: 'It waits for #5.' })];
  const criteria = [criterionView('C1', { status: 'failed', evidence: 'exit 1' })];
  const text = briefText(briefView({ steps, criteria, needs: ['Rename `a\\_b` \\#5.'] }), {});
  expect(text).toMatch(/^○ +3 +#7 +1,2 +waiting +– +Step 3 \(It waits for #5\.\)$/m);
  expect(text).toContain('C1  fails: Text of C1\n    exit 1');
  expect(text).toContain('For you:\n- Rename `a\\_b` #5.');
});
