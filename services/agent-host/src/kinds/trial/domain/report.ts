/** Reads what the agent of a trial has found. */
import { acceptance, type project } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import * as z from 'zod';
import { lastObject } from '../../../results/answer.ts';
import { truncateText } from '../../../results/fit-submission.ts';

const { EVIDENCE_CHARACTERS_MAX, GAPS_MAX, STEP_DESCRIPTION_CHARACTERS_MAX, STEP_TITLE_CHARACTERS_MAX } =
  acceptance;

/** An entry that cannot be read makes the whole answer invalid, because it may be the one defect. */
const TrialAnswer = z.object({
  summary: z.string().trim().min(1).optional().catch(undefined),
  criteria: z.array(
    z.object({
      criterion: z.string(),
      verdict: z.enum(['met', 'not_met', 'not_tried']),
      evidence: z.string().trim().default(''),
    }),
  ),
  gaps: z
    .array(
      z.object({
        title: z.string().trim().min(1),
        description: z.string().trim().default(''),
        criteria: z.array(z.string()).default([]).catch([]),
      }),
    )
    .nullish(),
});
type TrialAnswer = z.infer<typeof TrialAnswer>;
type Verdict = acceptance.TrialReport['criteria'][number];

export interface Findings extends Omit<acceptance.TrialReport, 'commit'> {
  readonly summary: string | undefined;
  readonly notices: readonly string[];
}

/** Returns undefined when the message has no report, or one in which nothing was tried. */
export function readFindings(message: string, criteria: readonly project.Criterion[]): Findings | undefined {
  const answer = lastObject(message, TrialAnswer);
  if (answer === undefined) return undefined;
  const verdicts = criteria.map(({ id }) => findVerdict(answer, id));
  const gaps = answer.gaps ?? [];
  const hasTried = gaps.length > 0 || verdicts.some(({ verdict }) => verdict !== 'not_tried');
  if (!hasTried && criteria.some(({ by_person: byPerson }) => !byPerson)) return undefined;
  const more = gaps.slice(GAPS_MAX).map(({ title }) => title);
  return {
    summary: answer.summary,
    criteria: verdicts,
    gaps: gaps.slice(0, GAPS_MAX).map(({ title, description, criteria: named }) => ({
      title: beginningOf(title.replaceAll(/\s+/g, ' '), STEP_TITLE_CHARACTERS_MAX) || 'Close a gap',
      description: truncateText(description || title, STEP_DESCRIPTION_CHARACTERS_MAX / 4) || 'No details.',
      criteria: criteria.map(({ id }) => id).filter((id) => named.some((each) => isSame(each, id))),
    })),
    notices: more.length === 0 ? [] : [`A trial reports ${GAPS_MAX} gaps. It also found: ${more.join('; ')}`],
  };
}

/** A failure wins among several verdicts about one criterion. `met` without evidence is only a claim. */
function findVerdict({ criteria }: TrialAnswer, criterion: string): Verdict {
  const all = criteria.filter((each) => isSame(each.criterion, criterion));
  const found = all.find(({ verdict }) => verdict === 'not_met') ?? all[0];
  const evidence = truncateText(found?.evidence ?? '', EVIDENCE_CHARACTERS_MAX);
  const isTried = found !== undefined && (found.verdict !== 'met' || evidence !== '');
  return { criterion, verdict: isTried ? found.verdict : 'not_tried', evidence };
}

function isSame(written: string, id: string): boolean {
  return written.trim().toLowerCase() === id.toLowerCase();
}
