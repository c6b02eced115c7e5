import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { type Merging } from '../forge.ts';
import { closedIssues } from '../gitea/domain/closing-words.ts';
import { matchesCheck } from '../gitea/domain/glob.ts';
import { readRefusal, refusedUpdate } from '../gitea/domain/merge-refusals.ts';
import { type MergeOutcome } from '../model.ts';
import { protectionOf } from './branches.ts';
import { newestStatuses } from './ci.ts';
import { addCommit, commitAt, commitsBetween, mergeFiles, push, tipOf } from './history.ts';
import { setState } from './issues.ts';
import { memoryBlockers } from './planning.ts';
import { isDraft } from './pulls.ts';
import { type Context, remote, type StoredCommit, type StoredPull, storedPull } from './state.ts';

const INTERNAL_ERROR = { state: 'busy', reason: 'Internal Server Error' } as const;

/** Undefined when both have changed a file. */
function mergeCommit(context: Context, ours: StoredCommit, theirs: StoredCommit): StoredCommit | undefined {
  const { files, conflicts } = mergeFiles(context.open(), ours, theirs);
  return conflicts.length > 0
    ? undefined
    : addCommit(context.open(), context.user.login, [ours, theirs], files);
}

/** As git does, it leaves merge commits out, and with them their resolutions. Undefined after a conflict. */
function rebase(context: Context, base: StoredCommit, head: StoredCommit): StoredCommit | undefined {
  const repository = context.open();
  const own = commitsBetween(repository, base, head).filter(({ parents }) => parents.length === 1);
  let tip = base;
  for (const commit of own.toReversed()) {
    const parent = commitAt(repository, commit.parents[0] ?? '');
    const { files, conflicts } = mergeFiles(repository, tip, commit, parent);
    if (conflicts.length > 0) return undefined;
    tip = parent === tip ? commit : addCommit(repository, context.user.login, [tip], files);
  }
  return tip;
}

/** The new tip of the base, for a head without a conflict. */
function mergeInStyle(context: Context, base: StoredCommit, head: StoredCommit): StoredCommit | MergeOutcome {
  const repository = context.open();
  const { mergeStyle: style } = repository.facts;
  if (style === null) return readRefusal('The repository allows no merge style');
  if (style === 'fast-forward-only')
    return commitsBetween(repository, head, base).length === 0 ? head : INTERNAL_ERROR;
  const theirs = style === 'rebase' || style === 'rebase-merge' ? rebase(context, base, head) : head;
  if (theirs === undefined) return { state: 'conflict' };
  if (style === 'rebase') return theirs;
  const { files } = mergeFiles(repository, base, theirs);
  return addCommit(repository, context.user.login, style === 'squash' ? [base] : [base, theirs], files);
}

function hasApprovals(context: Context, { pull }: StoredPull): boolean {
  const given = pull.reviews.filter(
    (each) => each.verdict === 'approved' && each.isOfficial && !each.isDismissed,
  );
  return given.length >= (protectionOf(context.open(), pull.base)?.approvals ?? 0);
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
    allowsMergeCommits: () => context.open().facts.mergeStyle === 'merge',
    updateBranch(number, way = 'merge') {
      const { pull } = storedPull(context.open(), number);
      const base = tipOf(context.open(), pull.base);
      if (!canWrite()) return refusedUpdate(way);
      if (commitsBetween(context.open(), pull.headCommit, base).length === 0) return INTERNAL_ERROR;
      const merged =
        way === 'merge'
          ? mergeCommit(context, pull.headCommit, base)
          : rebase(context, base, pull.headCommit);
      if (merged === undefined) return { state: 'conflict' };
      push(context, pull.head, merged);
      return { state: 'done' };
    },
    merge(number, commit, style) {
      const stored = storedPull(context.open(), number);
      const { issue, pull } = stored;
      const base = tipOf(context.open(), pull.base);
      if (!canWrite()) return readRefusal('User not allowed to merge PR');
      if (issue.state === 'closed' || isDraft(stored)) return { state: 'refused', reason: 'It is not open' };
      if (mergeFiles(context.open(), base, pull.headCommit).conflicts.length > 0)
        return { state: 'busy', reason: 'Please try again later' };
      if (!hasRequiredChecks(context, stored))
        return readRefusal('Not all required status checks successful');
      if (!hasApprovals(context, stored)) return readRefusal('Does not have enough approvals');
      if (memoryBlockers(context).listBlockers(number).length > 0) return INTERNAL_ERROR;
      if (pull.headCommit.id !== commit) return { state: 'busy', reason: 'head out of date' };
      if (style !== undefined && style !== context.open().facts.mergeStyle)
        return readRefusal('The repository does not allow this merge style');
      const merged = mergeInStyle(context, base, pull.headCommit);
      if ('state' in merged) return merged;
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
