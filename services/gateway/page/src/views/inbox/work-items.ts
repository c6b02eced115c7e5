import type {
  BriefSummary,
  Council,
  Deployment,
  LiveData,
  ScalingOperation,
  Task,
  Team,
} from '../../live/live-data.ts';
import { needText, waitText } from '../../parts/work/waits-for.ts';
import type { AttentionItem } from './attention.ts';

const RESTART = 'To start again, remove the label of the issue and set it again, or mention @whoosh.';

/** The services end such a reason with a sentence that says what to do. */
function reasonAndAdvice(text: string): Pick<AttentionItem, 'reason' | 'advice'> {
  const sentences = text.split(/(?<=[.!?]) (?=[A-Z])/);
  const advice = sentences.pop() ?? '';
  return sentences.length === 0 ? { reason: text, advice: RESTART } : { reason: sentences.join(' '), advice };
}

/** Work that does not go on without a person, or waits for its model provider. */
export function workItems(live: LiveData): AttentionItem[] {
  const tasks = [...live.tasks.value.values()].filter(
    ({ issue_state: state, removed_at: removedAt }) => state === 'open' && removedAt === null,
  );
  return [
    // A stuck task has nothing that a person could review.
    ...tasks.flatMap((task) =>
      task.stuck
        ? [stuckItem(task, task.stuck)]
        : [
            ...notStarted(task),
            ...providerWait(task),
            ...(task.brief === undefined
              ? [...planOf(task), ...councilOf(live.councils.value.get(task.council_id ?? ''), task)]
              : needsOf(task, task.brief)),
            ...teamOf(live.teams.value.get(task.assigned_team_id ?? ''), task),
          ],
    ),
    ...[...live.deployments.value.values()].flatMap(failedDeployment),
    ...[...live.scaling.value.values()].flatMap(heldScaling),
  ];
}

function ofTask({ id, number, title, url }: Task) {
  const isLink = url?.startsWith('http') ?? false;
  return {
    key: `task-${id}`,
    name: number === null ? title : `#${number} ${title}`,
    link: isLink && url !== null ? { text: 'Open the issue', href: url } : undefined,
  };
}

function stuckItem(task: Task, why: string): AttentionItem {
  return {
    ...ofTask(task),
    ...reasonAndAdvice(why),
    urgency: 'stopped',
    kind: 'stuck',
    since: task.updated_at,
  };
}

function notStarted(task: Task): AttentionItem[] {
  const { kind, not_started: why, updated_at: since } = task;
  if (kind !== 'other' || !why) return [];
  if (task.is_blocked)
    return [{ ...ofTask(task), ...reasonAndAdvice(why), urgency: 'late', kind: 'blocked issue', since }];
  return [{ ...ofTask(task), ...reasonAndAdvice(why), urgency: 'stopped', kind: 'issue not started', since }];
}

function providerWait(task: Task): AttentionItem[] {
  const { provider_wait: wait } = task;
  if (!wait) return [];
  return [
    {
      ...ofTask(task),
      key: `wait-${task.id}`,
      urgency: 'late',
      kind: 'model provider',
      reason: `Waits for ${waitText(wait)}`,
      quote: wait.reason,
      advice: 'WHOOSH tries again by itself.',
      since: wait.since,
    },
  ];
}

function needsOf(task: Task, { stage, text, needs }: BriefSummary): AttentionItem[] {
  if (stage === 'plan_in_review' && task.pull_request?.state === 'open') return planOf(task);
  const isHeld = stage === 'needs_you' || stage === 'plan_in_review';
  if (stage === 'cancelled' || (!isHeld && needs.length === 0)) return [];
  return [
    {
      ...ofTask(task),
      urgency: 'decision',
      kind: isHeld ? 'brief needs you' : `brief is ${stage}`,
      reason: `${text.charAt(0).toUpperCase()}${text.slice(1)}.`,
      advice: needs.map(needText).join(' ') || 'Its issue has the details.',
      since: task.updated_at,
    },
  ];
}

/** The agents start with the steps of a plan after its merge. */
function planOf(task: Task): AttentionItem[] {
  const { kind, pull_request: pull, updated_at: since } = task;
  if (kind !== 'brief' || pull?.state !== 'open') return [];
  return [
    {
      ...ofTask(task),
      key: `plan-${task.id}`,
      urgency: 'decision',
      kind: 'your review',
      reason: 'The council has written a plan.',
      advice: 'Merge the pull request to start the work, or close it.',
      link: { text: `Review pull request #${pull.number}`, href: pull.url },
      since,
    },
  ];
}

function councilOf(council: Council | undefined, task: Task): AttentionItem[] {
  if (council?.status !== 'failed') return [];
  const { reason, updated_at: since } = council;
  const why = reason ?? 'The council ended without a result.';
  return [{ ...ofTask(task), ...reasonAndAdvice(why), urgency: 'stopped', kind: 'council failed', since }];
}

function teamOf(team: Team | undefined, task: Task): AttentionItem[] {
  if (team === undefined) return [];
  const { status, reason, missing, updated_at: since } = team;
  const common = { ...ofTask(task), since };
  switch (status) {
    case 'failed': {
      const why = reason ?? 'The team ended without a result.';
      return [{ ...common, ...reasonAndAdvice(why), urgency: 'stopped', kind: 'team failed' }];
    }
    case 'waiting':
      return [
        {
          ...common,
          urgency: 'stopped',
          kind: 'no suitable agent',
          reason: missing.map(({ role, reason: why }) => `${role}: ${why}`).join(' · '),
          advice: 'Configure a coding agent with these skills, or start one. Then the team begins by itself.',
        },
      ];
    case 'in_review':
      return isOnItsWay(task) ? [] : [{ ...common, ...reviewOf(team, task), urgency: 'decision' }];
    default:
      return [];
  }
}

/** Whether its pull request is a draft that can become ready without a person. */
function isOnItsWay({ pull_request: pull, result }: Task): boolean {
  const hasStopped = result?.outcome === 'question' || result?.outcome === 'failed';
  return pull?.state === 'draft' && pull.draft_reason === undefined && !hasStopped;
}

/** What a person has to decide after a round of work. */
function reviewOf({ reason }: Team, { result, pull_request: pull }: Task) {
  const why = reason ?? 'The agents have finished.';
  // An answer on a pull request leaves its review to do.
  switch (result?.is_answer ? undefined : result?.outcome) {
    case 'question':
      return { kind: 'question', reason: why, advice: 'Answer in a comment on the issue.' };
    case 'no_change':
      return { kind: 'nothing to change', reason: why, advice: 'Close the issue if you agree.' };
    case 'failed':
      return { kind: 'work failed', reason: why, advice: 'Write a comment that begins with `@whoosh`.' };
    default: {
      const advice = 'Merge the pull request, or request a change.';
      const link = pull ? { text: `Review pull request #${pull.number}`, href: pull.url } : undefined;
      if (pull?.draft_reason === undefined)
        return { kind: 'your review', reason: why, advice, ...(link && { link }) };
      const draft = `It is a draft, because ${pull.draft_reason}.`;
      return {
        kind: 'not ready',
        reason: draft,
        advice: 'Its table has the details.',
        ...(link && { link }),
      };
    }
  }
}

function failedDeployment(deployment: Deployment): AttentionItem[] {
  const { status, desired, reason, role, agent_id: agentId, retry_at: retryAt } = deployment;
  if (status !== 'failed' || desired !== 'present') return [];
  return [
    {
      key: deployment.id,
      urgency: retryAt ? 'late' : 'stopped',
      kind: 'agent not started',
      name: `${role}: ${agentId}`,
      reason: reason ?? 'The agent ended before its first StatusClaim.',
      advice: retryAt ? 'WHOOSH tries again by itself.' : 'Check the settings of the coding agent.',
      link: { text: 'Show deployments', href: '#deployments' },
      since: deployment.updated_at,
    },
  ];
}

function heldScaling({ id, status, role, reason, updated_at: since }: ScalingOperation): AttentionItem[] {
  if (status !== 'held') return [];
  return [
    {
      key: id,
      urgency: 'decision',
      kind: 'scaling waits',
      name: role,
      reason: reason ?? 'A wave of new agents waits for a decision.',
      advice: 'Accept the wave, or cancel the scaling.',
      link: { text: 'Decide', href: '#deployments' },
      since,
    },
  ];
}
