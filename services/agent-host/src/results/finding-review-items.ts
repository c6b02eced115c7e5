import { work } from '@whoosh/contracts';

/** The findings of a review that asks for changes, as points that the executor answers. Empty once a later result has answered them. */
export function findingReviewItems({ rounds }: Pick<work.TaskWork, 'rounds'>): work.Feedback[] {
  const review = rounds.findLast(({ outcome }) => outcome !== 'failed' && outcome !== 'question');
  if (review?.outcome !== 'changes_requested') return [];
  // Without a finding, only the summary says what is wrong.
  const findings =
    review.findings.length > 0
      ? review.findings
      : [{ path: null, line: null, blocking: true, text: review.summary }];
  return findings.map(({ path, line, blocking, text }, index) => ({
    number: work.findingPoint(index),
    kind: 'review',
    author: null,
    body: `Another agent has reviewed your change. This is its ${blocking ? 'blocking' : 'optional'} finding:\n\n${text}`,
    path,
    line,
    created_at: review.submitted_at,
  }));
}
