import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { type Merging } from '../forge.ts';
import { closedIssues } from '../gitea/domain/closing-words.ts';
import { matchesCheck } from '../gitea/domain/glob.ts';
import { protectionOf } from './branches.ts';
import { newestStatuses } from './ci.ts';
import { addCommit, commitAt, commitsBetween, mergeFiles, push, tipOf } from './history.ts';
import { setState } from './issues.ts';
import { memoryBlockers } from './planning.ts';
import { isDraft } from './pulls.ts';
import { type Context, remote, type StoredCommit, type StoredPull, storedPull } from './state.ts';

/** Undefined when both have changed a file. */
function mergeCommit(context: Context, ours: StoredCommit, theirs: StoredCommit): StoredCommit | undefined {
  const { files, conflicts } = mergeFiles(context.open(), ours, theirs);
  return conflicts.length > 0
    ? undefined
    : addCommit(context.open(), context.user.login, [ours, theirs], files);
}

function hasRequiredChecks(context: Context, { pull }: StoredPull): boolean {
  const statuses = newestStatuses(context, pull.headCommit.id);
  return (protectionOf(context.open(), pull.base)?.requiredChecks ?? []).every((pattern) => {
    const matching = statuses.filter(({ context: name }) => matchesCheck(pattern, name));
    return matching.length > 0 && matching.every(({ status }) => status === 'success');
  });
}

export function memoryMerging(context: Context): Merging {
  const canWrite = () => context.open().roles.has(context.user.login);
  return remote<Merging>({
    listCommits(tip, without, limit) {
      const repository = context.open();
      const found = commitsBetween(repository, commitAt(repository, without), commitAt(repository, tip));
      return found.slice(0, limit).map(({ id, parents }) => ({ id, parents }));
    },
    findBaseChange: (number) => storedPull(context.open(), number).pull.baseChangedAt,
    findFilesDigest(commit) {
      const files = context.open().commits.get(commit)?.files;
      return files && sha256Hex(canonicalJson(Object.fromEntries(files)));
    },
    canSign: () => context.open() && false,
    updateBranch(number) {
      const { pull } = storedPull(context.open(), number);
      const base = tipOf(context.open(), pull.base);
      if (!canWrite()) return { state: 'refused', reason: 'User not allowed to push to the branch' };
      if (commitsBetween(context.open(), pull.headCommit, base).length === 0)
        return { state: 'busy', reason: 'Internal Server Error' };
      const merged = mergeCommit(context, pull.headCommit, base);
      if (merged === undefined) return { state: 'conflict' };
      push(context, pull.head, merged);
      return { state: 'done' };
    },
    merge(number, commit) {
      const stored = storedPull(context.open(), number);
      const { issue, pull } = stored;
      const base = tipOf(context.open(), pull.base);
      if (!canWrite()) return { state: 'refused', reason: 'User not allowed to merge PR' };
      if (issue.state === 'closed' || isDraft(stored)) return { state: 'refused', reason: 'It is not open' };
      const merged = mergeCommit(context, base, pull.headCommit);
      if (merged === undefined) return { state: 'busy', reason: 'Please try again later' };
      if (!hasRequiredChecks(context, stored))
        return { state: 'refused', reason: 'Not all required status checks successful' };
      if (memoryBlockers(context).listBlockers(number).length > 0)
        return { state: 'busy', reason: 'Internal Server Error' };
      if (pull.headCommit.id !== commit) return { state: 'busy', reason: 'head out of date' };
      push(context, pull.base, merged);
      pull.merged = { commit: merged.id, by: context.user, into: base };
      const closed = closedIssues(issue.title, issue.body).flatMap(
        (each) => context.open().issues[each - 1] ?? [],
      );
      for (const each of [stored, ...closed]) setState(context, each, 'closed');
      return { state: 'done' };
    },
  });
}
