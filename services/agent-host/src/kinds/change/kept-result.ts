import { type untested, type work } from '@whoosh/contracts';
import { concerns } from '@whoosh/environment-plan';
import { firstSearch } from '../../results/untested-search.ts';
import { type Prepared } from '../../round/prepare.ts';
import { type Round } from '../../round/round.ts';
import { isDocument, mayKeep, NO_READERS, README_OF_PACKAGE, readerPattern } from './domain/documents.ts';

const DOCUMENTS_MAX = 50;
const KEPT =
  'Only documents have changed since the checks and the proof ran, and no test or tool names them. So these results are kept.';

/** What an earlier round has found, and what still holds for `head`. */
export interface KeptResult extends Pick<work.RoundRecord, 'checks' | 'proof'> {
  readonly search: untested.Search | undefined;
  readonly head: string;
  readonly notices: readonly string[];
}

/** Returns the result of the last round, when this one has changed only documents that no check reads, on the same base. */
export async function findKeptResult(
  { git: { repository } }: Round,
  { branch, base, guards, read }: Prepared,
  task: work.TaskWork,
): Promise<KeptResult | undefined> {
  const { head } = branch;
  const earlier = task.rounds.findLast(({ outcome }) => outcome === 'done');
  // Acceptance tests can be about documents.
  if (task.project !== undefined || guards.all.length > 0) return undefined;
  if (!earlier?.head || earlier.head === head || earlier.base?.commit !== base || !mayKeep(earlier))
    return undefined;
  if (branch.target !== base || !(await repository.has(earlier.head))) return undefined;
  if ((await branch.origin(earlier.head)) !== (await branch.origin(head))) return undefined;
  const paths = (await repository.changes(earlier.head, head)).map(({ path }) => path);
  if (paths.length > DOCUMENTS_MAX || !paths.every(isDocument)) return undefined;
  if (read.plan.checks.some((check) => check.paths && concerns(check, paths))) return undefined;
  const others = NO_READERS.map((pattern) => `:(exclude)${pattern}`);
  const search = ['grep', '-IEl', '-e', readerPattern(paths), '--and', '--not', '-e', README_OF_PACKAGE];
  if ((await repository.run([...search, head, '--', ...others], { accept: [0, 1] })) !== '') return undefined;
  const { checks, proof, untested: found } = earlier;
  // The search of the earlier commit may not have ended.
  const planned = found ?? (proof?.verdict === 'proven' ? 'needs_runs' : undefined);
  return {
    head,
    checks,
    proof,
    search: firstSearch(read.file.untested_changes, planned, checks),
    notices: [...new Set([...earlier.base.notices, KEPT])],
  };
}
