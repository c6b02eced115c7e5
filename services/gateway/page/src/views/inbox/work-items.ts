import { addressOf, workAddress } from '../../live/address.ts';
import { capitalized, issueName, withoutEscapes } from '../../live/format.ts';
import { quietText } from '../../live/lateness.ts';
import { isAdmin, mayWrite, readsAll, type Session } from '../../live/rights.ts';
import { type Agent, type BriefSummary, type Task } from '../../live/views.ts';
import type { InboxItem, Link } from './item.ts';

/** As in the contracts, whose code the page does not load. */
const PROJECT_BRANCH_LABEL = 'whoosh-project-branch';
const SETTINGS: Link = { text: 'Change budgets and keys', href: addressOf('system', 'settings', 'values') };

type Need = Pick<InboxItem, 'urgency' | 'kind' | 'icon' | 'reason' | 'advice' | 'link'>;

/**
 * Work that does not go on without this person. WHOOSH does not know the Gitea rights behind a token for all repositories, so its
 * holder sees all such work.
 */
export function workItems(
  tasks: ReadonlyMap<string, Task>,
  agents: Iterable<Agent>,
  session: Session | undefined,
): InboxItem[] {
  const quiet = new Map(
    [...agents].flatMap((agent) => (quietText(agent) ? [[agent.last_claim?.task_id, agent] as const] : [])),
  );
  const toItems = (task: Task, listed?: ReadonlySet<string>): InboxItem[] => {
    const isMine = readsAll(session) || mayWrite(session, task.repository_id);
    if (!isMine || task.issue_state !== 'open' || task.removed_at !== null) return [];
    if (isLeftToProject(task, tasks.get(task.step?.brief_id ?? ''))) return [];
    const need = needOf(task, listed) ?? quietAgent(task, quiet.get(task.id));
    if (need === undefined) return [];
    const { id, title, updated_at: since } = task;
    const link =
      isAdmin(session) && task.state === 'failed' && task.result?.cause === 'model' ? SETTINGS : need.link;
    return [{ ...need, link, key: id, title, where: issueName(task), page: workAddress(task), since, task }];
  };
  const all = [...tasks.values()];
  const items = all.filter(({ brief }) => brief === undefined).flatMap((task) => toItems(task));
  const listed = new Set(items.map(({ task }) => `${task?.step?.brief_id} ${task?.number}`));
  return [...items, ...all.flatMap((task) => (task.brief === undefined ? [] : toItems(task, listed)))];
}

/** Whether a need of a project names only steps that have an item of their own. */
function isListed(
  issues: readonly number[],
  briefId: string,
  listed: ReadonlySet<string> | undefined,
): boolean {
  return issues.length > 0 && issues.every((issue) => listed?.has(`${briefId} ${issue}`));
}

/** A project judges its trial itself. With a branch of its own, it also merges its steps, and names those that it cannot merge. */
function isLeftToProject({ step, state, result }: Task, brief: Task | undefined): boolean {
  if (step?.kind === 'trial') return result?.outcome === 'no_change';
  return (
    state === 'in_review' &&
    (brief?.labels.some((label) => label.toLowerCase() === PROJECT_BRANCH_LABEL) ?? false)
  );
}

function needOf(task: Task, listed: ReadonlySet<string> | undefined): Need | undefined {
  const { state, stuck, brief, kind, not_started: notStarted } = task;
  if (task.status === 'cancelled' && brief === undefined) return undefined;
  if (stuck) return { urgency: 'stopped', kind: 'Stuck', reason: withoutEscapes(stuck) };
  if (state === 'failed' && kind === 'brief') return { urgency: 'stopped', kind: 'Council failed' };
  if (brief !== undefined) {
    const needs = brief.needs.filter(
      (_, index) => !isListed(brief.need_codes?.[index]?.issues ?? [], task.id, listed),
    );
    const isLeftToSteps = needs.length === 0 && brief.needs.length > 0 && brief.stage !== 'plan_in_review';
    return isLeftToSteps ? undefined : briefNeed(task, { ...brief, needs });
  }
  if (state === 'failed') return { urgency: 'stopped', kind: 'Failed' };
  if (kind === 'other' && notStarted && !task.is_blocked) {
    const link = task.url === null ? undefined : { text: 'Open the issue', href: task.url };
    return { urgency: 'stopped', kind: 'Not started', reason: withoutEscapes(notStarted), link };
  }
  if (state === 'waiting' && task.status === 'waiting')
    return { urgency: 'stopped', kind: 'No suitable agent' };
  return state === 'needs_you' || state === 'in_review' ? resultNeed(task) : undefined;
}

function resultNeed(task: Task): Need | undefined {
  const { result, pull_request: pull, state } = task;
  const reason = result?.reason ?? undefined;
  if (result?.outcome === 'question') return { urgency: 'question', kind: 'Question', reason };
  if (pull?.draft_reason !== undefined) {
    const draft = `The pull request is a draft, because ${withoutEscapes(pull.draft_reason)}.`;
    return { urgency: 'stopped', kind: 'Not ready', reason: draft, link: pullLink('Open', pull) };
  }
  if (pull?.state === 'open') return review(task.kind === 'brief' ? 'plan' : 'change', pull);
  // A draft without a reason becomes ready by itself.
  if (state !== 'needs_you') return undefined;
  const link = task.url === null ? undefined : { text: 'Open the issue', href: task.url };
  // The details of the task have the plan, or the test with its verdict.
  if (result?.has_plan === true) return { urgency: 'review', kind: 'Plan to review', link };
  if (result?.reproduction !== undefined) return { urgency: 'review', kind: 'Not reproduced', link };
  const advice = 'Close the issue if you agree.';
  return { urgency: 'review', kind: 'Nothing to change', icon: 'dash', reason, advice, link };
}

function briefNeed({ pull_request: plan }: Task, { stage, text, needs }: BriefSummary): Need | undefined {
  if (stage === 'plan_in_review' && plan?.state === 'open') return review('plan', plan);
  const isHeld = stage === 'needs_you' || stage === 'plan_in_review';
  if (stage === 'cancelled' || stage === 'done' || (!isHeld && needs.length === 0)) return undefined;
  return {
    urgency: stage === 'planning' ? 'question' : isHeld ? 'stopped' : 'review',
    kind: isHeld ? 'Project is held' : 'Project needs you',
    ...(stage !== 'planning' && { icon: 'projects' }),
    reason: needs.map(withoutEscapes).join('\n\n') || `${capitalized(text)}.`,
  };
}

function review(what: 'plan' | 'change', pull: NonNullable<Task['pull_request']>): Need {
  const common = { urgency: 'review', link: pullLink('Review', pull) } as const;
  if (what === 'change') return { ...common, kind: 'Ready for review' };
  const advice = 'Merge the pull request to start the work, or request a change there.';
  return {
    ...common,
    kind: 'Plan to review',
    icon: 'projects',
    reason: 'The council has written a plan.',
    advice,
  };
}

function pullLink(verb: string, { number, url }: NonNullable<Task['pull_request']>): Link {
  return { text: `${verb} pull request #${number}`, href: url };
}

/** An agent that waits for its model provider is not working, so it does not count as quiet. */
function quietAgent({ state }: Task, agent: Agent | undefined): Need | undefined {
  if (agent === undefined || state !== 'working') return undefined;
  return {
    urgency: 'review',
    kind: 'Agent is quiet',
    icon: 'clock',
    reason: `Its agent has been ${quietText(agent)}.`,
    advice: 'The transcript shows what it does. It goes on until its time limit, unless you stop it.',
  };
}
