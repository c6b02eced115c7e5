import { briefs } from '@whoosh/contracts';
import { briefView, criterionView, stepView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { stepBrief, withoutRevision } from './brief.ts';
import { shortenView, summarize } from './shorten.ts';

const BUILDING = briefView({ stage: 'building', attempt: 2, steps: [stepView(1)], revision: 7 });
const after = (more: Partial<briefs.BriefView>) =>
  stepBrief(BUILDING, { content: withoutRevision({ ...BUILDING, ...more }), at: 0 });
const bytesOf = (value: unknown) => Buffer.byteLength(JSON.stringify(value));

test('the same content and an earlier attempt change nothing', () => {
  expect([after({}), after({ attempt: 1, stage: 'cancelled' })]).toEqual([undefined, undefined]);
});

test.each<[Partial<briefs.BriefView>, string, string]>([
  [{ stage: 'verifying', text: 'all merged' }, 'stage_changed', 'all merged'],
  [{ attempt: 3 }, 'stage_changed', 'the council works on the plan'],
  [{ steps: [stepView(1, { status: 'in_work' })] }, 'changed', 'step 1 "Step 1" is in work'],
  [{ cost_usd: 1 }, 'changed', ''],
])('the change %j is the event %s with the reason "%s"', (more, happened, reason) => {
  expect(after(more)).toMatchObject({
    brief: { revision: 8 },
    event: { type: `whoosh.brief.${happened}.v1` },
    change: { reason },
  });
});

test('a view that is too large loses text first, and its lists last', () => {
  const evidence = '語'.repeat(2_000);
  const criteria = Array.from({ length: 50 }, (_, at) => criterionView(`C${at}`, { evidence }));
  const view = briefView({ criteria });
  expect(shortenView(view, 1_000_000)).toBe(view);
  const [shorter, shortest] = [shortenView(view, 50_000), shortenView(view, 2_000)];
  expect([shorter.criteria.length, shorter.is_shortened, shortest.criteria.length]).toEqual([50, true, 0]);
  expect([bytesOf(shorter) <= 50_000, bytesOf(shortest) <= 2_000]).toEqual([true, true]);
  expect(briefs.BriefView.parse(shortest)).toEqual(shortest);
});

test('the summary of many long needs fits into the event of a task, and counts the rest', () => {
  const summary = summarize(briefView({ needs: Array.from({ length: 40 }, () => '語'.repeat(4_000)) }));
  expect(bytesOf(summary)).toBeLessThan(9_000);
  expect(summary.needs.at(-1)).toContain('30 more');
});
