/** The verdict of a pull request, and what its reader can do. */
import { type tasks } from '@whoosh/contracts';
import { countExpectations, MARKS } from '@whoosh/pull-request-text';
import { type Evidence } from './evidence.ts';
import { isHeldByEdit, type Readiness } from './readiness.ts';
import { caveatOf, hasPassedCi } from './verdicts.ts';

const REPAIR = 'Push a fix, or comment `@whoosh` with a hint for the agent.';
const ACCEPT_EDIT = 'Read that edit. If CI still runs all tests, mark the pull request as ready.';

const NEXT_STEPS: Readonly<Record<tasks.DraftCause, string>> = {
  round: 'Read the newest comment. A comment that begins with `@whoosh` continues the work.',
  review_blocking: `Read the review. ${REPAIR}`,
  review_missing: 'Review it yourself, and mark it as ready.',
  checks_failed: REPAIR,
  checks_unknown: 'Remove the cause below, or run the checks yourself and mark it as ready.',
  criteria_failed: REPAIR,
  criteria_unknown: 'Remove the cause below, or run the acceptance tests yourself before you merge.',
  plan_changed: 'Revert that change, or comment `@whoosh` to have the agent revert it.',
  ci_failed: REPAIR,
  ci_stalled: 'Check the runners and the required checks of the repository.',
  conflict: 'Update its branch, or comment `@whoosh` to have the agent try it.',
  warning: 'Read the warning below. If you accept it, mark the pull request as ready.',
  title: 'Remove the prefix of its title.',
};

export function headline(readiness: Readiness, evidence: Evidence): string {
  if (readiness.state === 'ready') {
    const isUnchecked =
      evidence.checks?.length === 0 && !hasPassedCi(evidence.ci) && evidence.criteria === undefined;
    const caveat = caveatOf(evidence) || (isUnchecked ? ', but no check has run' : '');
    // WHOOSH can merge the step of a project itself.
    const ask =
      evidence.criteria === undefined ? 'Read the diff and merge it, or comment' : 'You can comment';
    return `${caveat === '' ? MARKS.success : MARKS.pending} **Ready for review${caveat}.** ${ask} \`@whoosh\` with what to change.`;
  }
  const verdict = (text: string) => `**${[text, ...countExpectations(evidence.proof)].join('. ')}.**`;
  if (readiness.state === 'waiting') {
    const next = evidence.ci?.withoutRunner ? '' : ' You need not do anything yet.';
    return `${MARKS.pending} ${verdict(`Not ready while ${readiness.reason}`)}${next}`;
  }
  const [cause = 'round'] = readiness.causes;
  const next = cause === 'checks_unknown' && isHeldByEdit(evidence.checks) ? ACCEPT_EDIT : NEXT_STEPS[cause];
  return `${MARKS.failure} ${verdict(`Not ready, because ${readiness.reason}`)} ${next}`;
}
