import { dayAndTime, plain, withoutEscapes } from '../../live/format.ts';
import type { BriefSummary, Council, Task, Team } from '../../live/live-data.ts';

/** The entities that belong to the current attempt of a task. */
export interface TaskContext {
  readonly council: Council | undefined;
  readonly team: Team | undefined;
}

/** Says what has to happen next before a task can go on, and who has to do it. Null for a task that has ended. */
export function waitsFor(task: Task, { council, team }: TaskContext): string | null {
  if (task.stuck) return `you: ${task.stuck}`;
  if (task.brief !== undefined) return waitsForBrief(task.brief);
  const plan = task.kind === 'brief' ? task.pull_request : null;
  if (task.status === 'completed' && plan?.state === 'open')
    return `you: read the plan in pull request #${plan.number}, and merge it if you agree.`;
  if (task.status === 'completed' || task.status === 'cancelled') return null;
  if (task.is_blocked) return `another issue. ${task.not_started ?? ''}`;
  if (task.kind === 'other' && task.step && !task.not_started)
    return 'its brief, which starts it after the steps before it';
  if (task.kind === 'other')
    return task.not_started ?? 'a label: `chorus-entrypoint` for a council, `bzzz-task` for a team';
  if (task.kind === 'brief') return council === undefined ? 'a council' : waitsForCouncil(council);
  return team === undefined ? 'a team' : waitsForTeam(team);
}

/** The state that people read. */
export function stateOf({ status, stuck, queued, brief, result, pull_request: pull }: Task): string {
  if (stuck) return 'stuck';
  if (brief) return brief.stage;
  if (queued) return 'queued';
  return status === 'completed' && result?.is_answer === true && !pull ? 'answered' : status;
}

/** Continues "Waits for". */
export function waitText({ roles, since, until }: NonNullable<Task['provider_wait']>): string {
  const end = until === null ? 'end unknown' : `until ${dayAndTime(until)}`;
  return `the model provider (${roles.join(', ')}), since ${dayAndTime(since)}, ${end}:`;
}

/** The first paragraph of a need says what happened. A list after it belongs to it. */
export function needText(need: string): string {
  return withoutEscapes(need.split(/\n\n(?!- )/, 1)[0] ?? '');
}

function waitsForBrief({ stage, text, needs: [need] }: BriefSummary): string | null {
  if (stage === 'done' || stage === 'cancelled') return null;
  if (need !== undefined) return `you: ${needText(need)}`;
  if (stage === 'planning') return text.replace(/^the council /i, 'the council, which ');
  return `${stage === 'building' || stage === 'verifying' ? 'its agents' : 'you'}: ${text}`;
}

function waitsForCouncil({ status, waiting_for: waiting }: Council): string {
  if (status === 'forming' || status === 'active') return waiting ?? 'the council';
  return `you: the council ${plain(status)}. Close the issue and open it again to start a new council.`;
}

function waitsForTeam({ status, waiting_for: waiting, reason }: Team): string {
  switch (status) {
    case 'failed':
      return 'you: the team failed. Mention `@whoosh` in a comment to start a new team.';
    case 'in_review': {
      const text = reason ?? 'the work is done';
      return `you: ${text}${/[.?!]$/.test(text) ? '' : '.'} Look at the issue and its pull request.`;
    }
    default:
      return waiting ?? 'its agents';
  }
}
