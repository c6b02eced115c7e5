/** The work of agents in one attempt of a task: where they push, what they submitted, and the pull request for it. */
import { type tasks, type work } from '@whoosh/contracts';
import { branchName } from '../../base/domain/branch-name.ts';
import { type Content } from './content.ts';
import { type Trigger } from './trigger.ts';

export interface AttemptKey {
  readonly taskId: string;
  readonly attempt: number;
}

export interface Work {
  /** Undefined: a label has asked for a pull request, and its user is not known. */
  readonly request?: tasks.TaskRequest | undefined;
  readonly branch: string;
  readonly baseBranch: string;
  /** The files of the issue when the attempt began. */
  readonly files: readonly work.Attachment[];
  /** The newest commit that an agent has submitted. */
  readonly head: string | null;
  readonly pullRequest: tasks.PullRequestView | null;
  /** The number of the newest feedback. */
  readonly feedback: number;
  readonly result: tasks.RoundResult | null;
  /** The newest one, also after the result of its round. */
  readonly candidate?: work.Candidate | undefined;
}

/** The candidate for the reviewer of this round, until the team has begun the round. */
export function awaitedCandidate(
  {
    work: present,
    team,
  }: { readonly work: Work | null; readonly team?: { readonly round: number } | undefined },
  round: number,
): work.Candidate | undefined {
  const candidate = present?.candidate;
  return candidate?.round === round - 1 && (team?.round ?? 0) < round ? candidate : undefined;
}

/** Undefined for a task without an issue in a repository: agents have no place to work. */
export function newWork(
  { number, title, baseBranch, branchPrefix }: Content & { readonly branchPrefix?: string | undefined },
  attempt: number,
  {
    text,
    request,
    branch: given,
    baseBranch: present,
  }: Pick<Trigger, 'text' | 'request' | 'branch' | 'baseBranch'> = {},
): Work | undefined {
  if (number === null || baseBranch === null) return undefined;
  const branch = given ?? branchName(number, title, attempt, branchPrefix);
  const nothing = { head: null, pullRequest: null, feedback: 0, result: null };
  return {
    ...(request && { request }),
    branch,
    baseBranch: present ?? baseBranch,
    files: text?.files ?? [],
    ...nothing,
  };
}
