/** A plan can have more text than an event, a list or a comment may carry. */
import { type briefs, type project } from '@whoosh/contracts';
import { truncateUtf8 } from '@whoosh/stdx';

/** The bytes of each text, in the order in which they are tried. */
const TEXT_BYTES = [8_000, 1_000, 300, 80];
/** An event of a task has 64 KiB, and a page has 200 tasks in 4 MiB. */
const SUMMARY_BYTES_MAX = 8_000;
const NEEDS_MAX = 10;
const encoder = new TextEncoder();

export type Cut = (text: string) => string;

/** The result with the longest texts that fits. Undefined when none does. */
export function fit<Result>(bytesMax: number, make: (cut: Cut) => Result): Result | undefined {
  for (const bytes of TEXT_BYTES) {
    const result = make((text) => cutTo(text, bytes));
    if (bytesOf(result) <= bytesMax) return result;
  }
  return undefined;
}

export function shortenView(view: briefs.BriefView, bytesMax: number): briefs.BriefView {
  if (bytesOf(view) <= bytesMax) return view;
  // A part of a plan or of a product would mislead the person who judges it.
  const { proposed: _, product: _product, ...rest } = view;
  const short = { ...rest, is_shortened: true };
  const fitting = fit(bytesMax, (cut) => ({
    ...short,
    needs: view.needs.map(cut),
    open: view.open.map(cut),
    question: view.question && {
      ...view.question,
      text: cut(view.question.text),
      proposal: cut(view.question.proposal),
      answer: view.question.answer && cut(view.question.answer),
    },
    steps: view.steps.map((step) => ({ ...step, reason: step.reason && cut(step.reason) })),
    criteria: view.criteria.map((one) => ({
      ...one,
      text: cut(one.text),
      evidence: one.evidence && cut(one.evidence),
    })),
  }));
  return fitting ?? { ...short, ...summarize(view), question: null, steps: [], criteria: [], open: [] };
}

/** What the task of the brief carries. */
export function summarize({
  stage,
  text,
  needs,
  need_codes: codes,
}: project.BriefSummary): project.BriefSummary {
  const more = needs.length > NEEDS_MAX ? [`The issue has ${needs.length - NEEDS_MAX} more needs.`] : [];
  const fitting = fit(SUMMARY_BYTES_MAX, (cut) => [...needs.slice(0, NEEDS_MAX).map(cut), ...more]);
  return { stage, text, needs: fitting ?? [], ...(codes && { need_codes: codes.slice(0, NEEDS_MAX) }) };
}

function cutTo(text: string, bytes: number): string {
  const { text: kept, truncated } = truncateUtf8(text, bytes);
  return truncated ? `${kept}…` : kept;
}

export function bytesOf(value: unknown): number {
  return encoder.encode(JSON.stringify(value)).length;
}
