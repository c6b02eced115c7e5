import { type Emoji, type ReactionTarget } from '../model.ts';
import { commitAt } from './history.ts';
import { changeLabel } from './issues.ts';
import { type Context, record, refuse, storedIssue } from './state.ts';

/** What people do and see, and WHOOSH does not. */
export interface OtherActions {
  removeLabel(number: number, name: string): void;
  setAssignees(number: number, logins: readonly string[]): void;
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
    listReactions: (target) => [...(context.open().reactions.get(JSON.stringify(target)) ?? [])],
    listStatuses: (commit) => [...(context.open().statuses.get(commit) ?? [])],
    getCommit(id) {
      const { parents, files } = commitAt(context.open(), id);
      return { parents, paths: [...files.keys()].toSorted() };
    },
  };
}
