/** What the planning of a brief needs from a person, and what its council does. */
import { type councils } from '@whoosh/contracts';
import { saysShortWait } from '@whoosh/contracts/sentences';
import { type Need, WAITS_FOR_REPLY } from '../../domain/facts.ts';
import { isOpen, type Planning, type PlanPull } from './planning.ts';
import { bullets, objectionLine } from './pull-text.ts';
import { failureReason, NEW_ATTEMPT, withRemedy } from './replies.ts';

/** The pull request has the whole lists. */
const LINES_MAX = 5;

const WITHOUT_PULL = {
  no_agent: `**No pull request for the plan**: WHOOSH had no coding agent, so simulated members wrote the documents, and nobody could build them. Add an agent profile, then ${NEW_ATTEMPT}.`,
  no_documents: `**No pull request for the plan**: the council has ratified no document. To start a new attempt, ${NEW_ATTEMPT}.`,
} as const;

export function pullNeeds({ pulls, withoutPull, council }: Planning): Need[] {
  if (withoutPull !== null) return [{ key: 'no_plan', text: WITHOUT_PULL[withoutPull] }];
  return pulls.flatMap((pull, at): Need[] => {
    const { view, planNumber, timesClosed } = pull;
    if (at === 0 && view.state === 'closed') {
      const text = `**The plan was not accepted**: #${view.number} is closed without a merge. Reopen it, or ${NEW_ATTEMPT} for a new plan. The next council reads the comments on this issue.`;
      return [{ key: `plan_closed_${timesClosed}`, text }];
    }
    if (!isOpen(pull) || council?.pull === view.number) return [];
    const key = `${at === 0 ? 'plan' : 'amendment'}_review_${planNumber}${timesClosed > 0 ? `_${timesClosed}` : ''}`;
    // The answers of the council announce a revision.
    const isAnnounced = pull.revisions > 0;
    return [{ key, text: reviewText(pull, at === 0), planPull: view.number, isAnnounced }];
  });
}

export function unplannedNeeds({ unplanned, council, pulls }: Planning): Need[] {
  if (unplanned === null || council !== null || pulls[0]?.view.state !== 'merged') return [];
  const text = withRemedy(
    `**The plan lacks a requested change.** ${unplanned.reason}`,
    `The steps go on with the merged plan, but the project cannot be done by itself. To start another council, which gets the same points, mention \`@whoosh\` in a comment.`,
  );
  return [{ key: `amendment_failed_${unplanned.point}`, text }];
}

function reviewText({ view, revisions, objections, concerns }: PlanPull, isFirst: boolean): string {
  const list = (heading: string, lines: readonly string[]): string[] => {
    const more = lines.length > LINES_MAX ? [`${lines.length - LINES_MAX} more`] : [];
    return lines.length === 0 ? [] : [heading, bullets([...lines.slice(0, LINES_MAX), ...more])];
  };
  const content = isFirst ? 'the plan' : 'an amendment of the plan';
  const action =
    concerns.problems.length > 0
      ? 'It is invalid. Push a correction, or request changes there.'
      : `Read it${revisions > 0 ? ' again' : ''}, and merge it if you agree, or request changes there.`;
  return [
    `**Pull request #${view.number}** has ${content}. ${action}`,
    ...list('Problems:', concerns.problems),
    ...list('Open questions:', concerns.openQuestions),
    ...list('Dissent:', objections.map(objectionLine)),
  ].join('\n\n');
}

export function endedNeed({ status, reason }: councils.CouncilView): Need {
  const why = failureReason(reason ?? 'no reason given');
  return {
    key: 'council_failed',
    text: withRemedy(`**Council ${status}**: ${why}`, `To start a new attempt, ${NEW_ATTEMPT}.`),
  };
}

/** @param council undefined before it exists, and while its service does not answer */
export function activityText(
  council: councils.CouncilView | undefined,
  task: 'writes' | 'revises' | 'amends',
  isAsking: boolean,
): string {
  if (council !== undefined && council.status !== 'forming' && council.status !== 'active')
    return 'the council has finished';
  if (isAsking) return WAITS_FOR_REPLY;
  const phase = council?.round?.phase;
  const cause = council?.waiting_for;
  const waiting =
    cause == null || (council?.is_wait_short ?? saysShortWait(cause))
      ? ''
      : `, and waits for ${cause.replaceAll('_', ' ')}`;
  const late = council?.timed_out?.join(' and ') ?? '';
  const lost = late === '' ? '' : `. It has lost a turn, because ${late} gave no result in time`;
  return `the council ${phase === 'critique' || phase === 'vote' ? 'reviews' : task} the plan${waiting}${lost}`;
}
