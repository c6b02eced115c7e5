import { type Emoji, type ReactionTarget } from '../model.ts';
import { protectionOf } from './branches.ts';
import { commitAt, push, tipOf } from './history.ts';
import { changeLabel } from './issues.ts';
import { type Context, record, refuse, storedIssue, storedPull } from './state.ts';

/** What people do and see, and WHOOSH does not. */
export interface OtherActions {
  removeLabel(number: number, name: string): void;
  setAssignees(number: number, logins: readonly string[]): void;
  forcePush(branch: string, commit: string): void;
  renameBranch(name: string, to: string): void;
  dismissReview(number: number, id: number): void;
  listReactions(target: ReactionTarget): Emoji[];
  /** All reports on a commit, the oldest first. */
  listStatuses(commit: string): { readonly context: string; readonly status: string }[];
  getCommit(id: string): { readonly parents: readonly string[]; readonly paths: readonly string[] };
}

export function otherActions(context: Context): OtherActions {
  return {
    removeLabel: (number, name) => void changeLabel(context, number, name, false),
    setAssignees(number, logins) {
      const stored = storedIssue(context.open('write'), number);
      for (const login of new Set(logins).symmetricDifference(new Set(stored.issue.assignees))) {
        const target = context.userNamed(login) ?? refuse('rejected', `The user ${login} does not exist.`);
        const type = logins.includes(login) ? 'assigned' : 'unassigned';
        stored.activity.push({ ...record(context, stored), type, target });
      }
      stored.issue.assignees = logins;
    },
    forcePush(branch, commit) {
      if (protectionOf(context.open(), branch) !== undefined)
        refuse('forbidden', `The branch ${branch} is protected.`);
      push(context, branch, commitAt(context.open(), commit));
    },
    renameBranch(name, to) {
      const repository = context.open(name === context.open().facts.defaultBranch ? 'admin' : 'write');
      const { branches, facts, issues, protections } = repository;
      if (branches.has(to)) refuse('rejected', `The branch ${to} exists.`);
      branches.set(to, tipOf(repository, name)).delete(name);
      const rule = protections.get(name);
      if (rule !== undefined) protections.set(to, { ...rule, rule: to }).delete(name);
      if (facts.defaultBranch === name) repository.facts = { ...facts, defaultBranch: to };
      for (const { pull } of issues)
        for (const side of ['base', 'head'] as const)
          if (pull?.[side] === name && pull.merged === undefined) pull[side] = to;
    },
    dismissReview(number, id) {
      const stored = storedPull(context.open('admin'), number);
      const review =
        stored.pull.reviews.find((each) => each.id === id) ??
        refuse('not_found', 'The review does not exist.');
      if (stored.issue.state === 'closed') refuse('forbidden', 'The pull request is closed.');
      review.isDismissed = true;
      record(context, stored);
    },
    listReactions: (target) => [...(context.open().reactions.get(JSON.stringify(target)) ?? [])],
    listStatuses: (commit) => [...(context.open().statuses.get(commit) ?? [])],
    getCommit(id) {
      const { parents, files } = commitAt(context.open(), id);
      return { parents, paths: [...files.keys()].toSorted() };
    },
  };
}
