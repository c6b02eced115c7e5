/** What people read when a branch may reject commits for their signatures. */
import { tasks } from '@whoosh/contracts';
import { type CommitSignature, type SignatureRule } from '@whoosh/forge';
import { code } from '../../base/domain/markdown.ts';
import { type CheckedDiff } from './diff-check.ts';

/** `foreign`: the account of WHOOSH in Gitea lacks the key. `unknown`: the gateway did not answer. */
export type KeyState = 'usable' | 'none' | 'foreign' | 'unknown';

const GIVE_KEY = 'An operator can give WHOOSH a key in `WHOOSH_GIT_SIGNING_KEY`.';
const VERIFY_KEY =
  'An operator must add the signing key to the account of WHOOSH in Gitea, and verify it there.';

/** For the issue, when its base branch requires signed commits. */
export function signingWarning(base: string, key: KeyState): string | undefined {
  if (key === 'usable') return undefined;
  const cause = {
    none: `WHOOSH has no signing key. ${GIVE_KEY}`,
    foreign: `Gitea does not know the key with which WHOOSH signs. ${VERIFY_KEY}`,
    unknown: 'WHOOSH could not check whether it has a signing key.',
  }[key];
  return `**Signed commits are required** on ${code(base)}, and ${cause} The work starts anyway. Its pull request stays a draft unless Gitea verifies the commits.`;
}

/** For the pull request. */
export function checkSignatures(
  base: string,
  rule: Exclude<SignatureRule, 'not_required'>,
  commits: readonly CommitSignature[],
): Pick<CheckedDiff, 'problems' | 'warnings'> {
  const failed = commits.filter(({ state }) => state !== 'verified');
  if (failed.length === 0) return { problems: [], warnings: [] };
  const which = failed.length === commits.length ? 'The commits' : 'Some commits';
  const [fact, advice] = failed.some(({ state }) => state === 'unsigned')
    ? [`${which} are unsigned`, GIVE_KEY]
    : [`${which} are signed with a key that Gitea does not verify`, VERIFY_KEY];
  if (rule === 'required')
    return {
      problems: [
        `${fact}, and ${code(base)} requires signed commits. ${advice} Afterwards, mark this pull request as ready if Gitea verifies its commits, or remove the label and set it again. ${tasks.NO_LABEL_PULL_HINT}`,
      ],
      warnings: [],
    };
  const risk = `${code(base)} is protected, and WHOOSH may not read whether it requires signed commits.`;
  return { problems: [], warnings: [rule === 'hidden' ? `${fact}. ${risk}` : `${fact}.`] };
}
