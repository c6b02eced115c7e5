/** Reads the commits of a branch as the pull requests that they were. */
import { InvalidInput, type UserCheckout } from '@whoosh/workspace';
import { lacksParent, requireCommit } from './choose-commits.ts';
import { findMergeTitle } from './domain/merge-title.ts';

type Git = Pick<UserCheckout, 'run'>;

export interface PastChange {
  readonly commit: string;
  /** The first commit of a repository is its own base. */
  readonly base: string;
  readonly title: string;
}

/** Follows the first parents, so a merge is one change. The oldest comes first, because its results serve as the base of the next. */
export async function listChanges(
  checkout: UserCheckout,
  branch: string | undefined,
  count: number,
): Promise<{ changes: PastChange[]; notices: string[] }> {
  if (branch?.includes('..')) throw new InvalidInput(`"${branch}" is a range. Name only its end.`);
  const tip = await (branch === undefined ? checkout.findCommit('HEAD') : requireCommit(checkout, branch));
  if (tip === undefined) throw new InvalidInput('This branch has no commit yet.');
  const listed = await checkout.run(['rev-list', '--first-parent', '--parents', `-${count}`, tip, '--']);
  const changes: PastChange[] = [];
  for (const line of listed.split('\n')) {
    const [commit = '', base = commit] = line.split(' ');
    if (base === commit && (await lacksParent(checkout, commit))) {
      const notice = `This shallow clone has ${changes.length} of the last ${count} changes. Run \`git fetch --deepen=${count - changes.length}\`.`;
      if (changes.length === 0) throw new InvalidInput(notice);
      return { changes, notices: [notice] };
    }
    changes.unshift({ commit, base, title: await readTitle(checkout, base, commit) });
  }
  const notice = `The branch has only ${changes.length} of the ${count} changes that you have asked for.`;
  return { changes, notices: changes.length < count ? [notice] : [] };
}

/** The title tells the kind of a change. A merge into the base can name it. Otherwise the subject of the first commit stands for it. */
export async function readTitle(git: Git, base: string, head: string): Promise<string> {
  const log = async (...args: string[]) =>
    (await git.run(['log', '--no-show-signature', '--encoding=UTF-8', ...args, '--'])).split('\n');
  const [parents = '', ...message] = await log('-1', '--format=%P%n%B', head);
  return (
    (parents.startsWith(`${base} `) ? findMergeTitle(message.join('\n')) : undefined) ??
    (await log('--no-merges', '--format=%s', `${base}..${head}`)).findLast(Boolean) ??
    message[0] ??
    ''
  );
}
