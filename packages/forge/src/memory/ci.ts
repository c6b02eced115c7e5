import { type Ci, type Conflicts } from '../forge.ts';
import { toChecks } from '../gitea/checks.ts';
import { workflowEvents } from '../gitea/domain/workflow-events.ts';
import { type CheckList } from '../model.ts';
import { type Context, refuse, remote, type StoredBranch } from './state.ts';

export function memoryChecks(context: Context, commit: string): CheckList {
  const statuses = [...(context.open().checks.get(commit) ?? [])].map(([name, status], id) => ({
    id,
    context: name,
    status,
    description: '',
    target_url: '',
    updated_at: null,
  }));
  return { checks: toChecks(statuses, ''), isComplete: true };
}

/** No branch of this forge moves, so each commit is the tip of one. */
export function branchAt(context: Context, commit: string): StoredBranch {
  const found = context
    .open()
    .branches.values()
    .find((branch) => branch.commit === commit);
  return found ?? refuse('not_found', `The commit ${commit} does not exist.`);
}

/** All checks come from another system, so there are no jobs and no logs. */
export function memoryCi(context: Context): Ci {
  return {
    ...remote<Omit<Ci, 'readLog'>>({
      listChecks: (commit) => memoryChecks(context, commit),
      listWaiting: () => context.open() && [],
      listEvents({ headCommit, headBranch: head, baseBranch: base }) {
        const workflows = [...branchAt(context, headCommit).files].filter(([path]) =>
          path.startsWith('.gitea/workflows/'),
        );
        return [...new Set(workflows.flatMap(([, text]) => workflowEvents(text, { head, base })))];
      },
    }),
    readLog: () => Promise.try(() => void context.open()),
  };
}

/** Files are merged as a whole. */
export function memoryConflicts(context: Context): Conflicts {
  const findMergeBase = (base: string, head: string) => {
    const ids = new Set(branchAt(context, base).history.map(({ id }) => id));
    return branchAt(context, head).history.find(({ id }) => ids.has(id))?.id;
  };
  return remote<Conflicts>({
    findMergeBase,
    list(base, head) {
      const trees = [findMergeBase(base, head) ?? base, base, head].map((id) => branchAt(context, id).files);
      const paths = [...branchAt(context, head).files.keys()];
      return paths.filter((path) => new Set(trees.map((files) => files.get(path))).size === 3).toSorted();
    },
  });
}
