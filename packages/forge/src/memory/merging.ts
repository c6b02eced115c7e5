import { canonicalJson, sha256Hex } from '@whoosh/stdx';
import { type Merging } from '../forge.ts';
import { type Context, refuse, remote, type StoredBranch, storedIssue } from './state.ts';

type Node = StoredBranch['history'][number];

/** A commit and all that it contains, the nearest first. */
export function historyOf(branches: Iterable<StoredBranch>, tip: string): Node[] {
  const known = new Map([...branches].flatMap(({ history }) => history.map((node) => [node.id, node])));
  const ids = new Set([tip]);
  return Array.from(ids.values(), (id) => {
    const node = known.get(id) ?? refuse('server_error', `The commit ${id} does not exist.`);
    for (const parent of node.parents) ids.add(parent);
    return node;
  });
}

/** Undefined when both have changed a file. */
function mergeBranches(ours: StoredBranch, theirs: StoredBranch): StoredBranch | undefined {
  const common = historyOf([theirs], theirs.commit).find(({ id }) => contains(ours, id));
  const files = new Map(ours.files);
  for (const [path, content] of theirs.files) {
    const before = common?.files.get(path);
    if (content === before) continue;
    if (files.get(path) !== before && files.get(path) !== content) return undefined;
    files.set(path, content);
  }
  const parents = [ours.commit, theirs.commit];
  const id = sha256Hex(parents.join()).slice(0, 40);
  return { commit: id, files, history: [{ id, parents, files }, ...ours.history, ...theirs.history] };
}

function contains({ history }: StoredBranch, commit: string): boolean {
  return history.some(({ id }) => id === commit);
}

export function memoryMerging(context: Context): Merging {
  const branch = (name: string): StoredBranch =>
    context.open().branches.get(name) ?? refuse('not_found', `The branch ${name} does not exist.`);
  const open = (number: number) => {
    const { issue, pull = refuse('not_found', `#${number} is no pull request.`) } = storedIssue(
      context.open(),
      number,
    );
    return { issue, pull, base: branch(pull.base), head: branch(pull.head) };
  };
  const canWrite = () => context.open().roles.has(context.user.login);
  return remote<Merging>({
    listCommits(tip, without, limit) {
      const history = (commit: string) => historyOf(context.open().branches.values(), commit);
      const excluded = new Set(history(without));
      const found = history(tip).filter((node) => !excluded.has(node));
      return found.slice(0, limit).map(({ id, parents }) => ({ id, parents }));
    },
    findBaseChange: (number) => open(number).pull.baseChangedAt,
    findFilesDigest(commit) {
      const nodes = [...context.open().branches.values()].flatMap(({ history }) => history);
      const files = nodes.find(({ id }) => id === commit)?.files;
      return files && sha256Hex(canonicalJson(Object.fromEntries(files)));
    },
    canSign: () => context.open() && false,
    updateBranch(number) {
      const { pull, base, head } = open(number);
      if (!canWrite()) return { state: 'refused', reason: 'User not allowed to push to the branch' };
      if (contains(head, base.commit)) return { state: 'busy', reason: 'Internal Server Error' };
      const merged = mergeBranches(head, base);
      if (merged === undefined) return { state: 'conflict' };
      context.open('write').branches.set(pull.head, merged);
      return { state: 'done' };
    },
    merge(number, commit) {
      const { issue, pull, base, head } = open(number);
      if (!canWrite()) return { state: 'refused', reason: 'User not allowed to merge PR' };
      if (issue.state === 'closed' || pull.isDraft) return { state: 'refused', reason: 'It is not open' };
      const merged = mergeBranches(base, head);
      if (merged === undefined) return { state: 'busy', reason: 'Please try again later' };
      if (head.commit !== commit) return { state: 'busy', reason: 'head out of date' };
      context.open('write').branches.set(pull.base, merged);
      Object.assign(issue, { state: 'closed', updatedAt: context.now() });
      pull.merged = { commit: merged.commit, by: context.user };
      return { state: 'done' };
    },
  });
}
