/** Earlier releases stored and sent only a sentence, and their services still do during an update. Only this module and the CLI read these sentences. */
import type * as tasks from '../tasks.ts';

export function saysBlocked(notStarted: string | null): boolean {
  return notStarted?.startsWith('**Waiting**') === true;
}

export function saysShortWait(councilWaitsFor: string): boolean {
  return ['the next bar', 'a reply to its question'].includes(councilWaitsFor);
}

const DRAFT_REASONS: readonly (readonly [tasks.DraftCause, RegExp])[] = [
  ['review_blocking', /blocking defect/],
  ['checks_failed', /(?<!reviewer has|agent has) fail(?:s|ed)?\b/],
  ['conflict', /conflicts with/],
];

/** Finds only the causes that lead to a decision. */
export function draftCausesOf(reason: string): tasks.DraftCause[] {
  return DRAFT_REASONS.flatMap(([cause, pattern]) => (pattern.test(reason) ? [cause] : []));
}

const NO_MODEL =
  /WHOOSH_BUDGET_|The model provider answered|WHOOSH has refused the model call|has stopped waiting|credit balance|insufficient.(?:quota|balance)|usage limit|invalid api key|not logged in/i;

export function failureCauseOf(reason: string): tasks.FailureCause {
  if (reason.includes('WHOOSH_BUDGET_PROJECT')) return 'project_budget';
  return NO_MODEL.test(reason) ? 'model' : 'work';
}

export const UNQUEUED_COMMENT = 'This task is no longer queued.';

/** The code of a stored comment, and what the comment of a team says after its end. */
export function noticeOf(
  body: string,
): { code: 'settled' | 'queued' | 'unqueued' } | { code: 'seated'; afterwards: string } | undefined {
  if (body.startsWith('✅ **Settled.**')) return { code: 'settled' };
  if (body.startsWith('**Queued**')) return { code: 'queued' };
  if (body === UNQUEUED_COMMENT) return { code: 'unqueued' };
  const afterwards = body
    .replace(/ works on (this [a-z ]+\.\*\*)/, ' has worked on $1')
    .replace(/ takes (this [a-z ]+\.\*\*)/, ' was chosen for $1');
  return afterwards === body ? undefined : { code: 'seated', afterwards };
}

export function saysNotStarted(changeReason: string): boolean {
  return /^(?:Not started|Waiting|No council yet):/.test(changeReason);
}

/** The base commit of a conflict whose source has only the head. */
export function conflictBaseOf(feedback: string): string | undefined {
  return /\(([0-9a-f]{40,64})\)\. Merge /.exec(feedback)?.[1];
}

export function saysCut(taskBody: string): boolean {
  return taskBody.endsWith(' KiB. The rest is only in Gitea.]');
}

export function saysMissingVote(reason: string | null): boolean {
  return reason === 'no vote by the end of the phase';
}

export function saysNoObjection(critique: string): boolean {
  return critique === 'No objection.';
}

/** Removes what the issue of a step tells only people. */
export function withoutAdviceToSkip(stepBody: string): string {
  return stepBody.replace(/ WHOOSH starts this step by itself\.[^\n]*$/, '');
}

/** The commit message of unfinished work. */
export function saysUnfinished(message: string): boolean {
  return message.startsWith('Work in progress: ');
}

/** The calls that stop a team or a council have no field for the person, so the reason begins with this. */
export function stoppedBy(person: string): string {
  return `${person} stopped the work`;
}
