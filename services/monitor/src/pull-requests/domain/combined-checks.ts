import { type tasks } from '@whoosh/contracts';

const FAILED: ReadonlySet<string> = new Set(['error', 'failure']);
const PASSED: ReadonlySet<string> = new Set(['success', 'warning', 'skipped']);

/** Combines the states of all checks of a commit, as Gitea does for those of one page. An unknown word counts as `pending`. */
export function combineChecks(states: readonly string[]): tasks.PullRequestView['checks'] {
  if (states.length === 0) return 'none';
  if (states.some((state) => FAILED.has(state))) return 'failure';
  return states.every((state) => PASSED.has(state)) ? 'success' : 'pending';
}
