/** What the monitor checks in the files of a pull request before people see it as ready. */
import { isInstruction, matchesAny, PROTECTED_FILES } from '@whoosh/agent-profiles';
import { type ChangedFile } from '@whoosh/forge';
import { secretsIn } from '@whoosh/stdx';
import { changesPages } from './screenshot-offer.ts';

export interface CheckedDiff {
  /** The kinds of secrets in added lines. With one, the pull request is closed and its branch deleted. */
  readonly secrets: readonly string[];
  /** With one, the pull request stays a draft. */
  readonly problems: readonly string[];
  /** What people should read first. The agent host lets only files pass that the rules of the repository allow. */
  readonly warnings: readonly string[];
  /** Set when files change that coding agents load. It stands above the agent's text. */
  readonly rulesWarning?: string;
  /** True when the change can be seen in a web application. */
  readonly changesPages?: boolean;
}

/**
 * @param diff undefined when it is too large to read
 * @param known the tokens of this installation
 * @param filesMax the limit of the operator
 */
export function checkDiff(
  files: readonly ChangedFile[],
  diff: string | undefined,
  known: readonly string[],
  filesMax: number,
): CheckedDiff {
  // Renaming a workflow away switches it off.
  const paths = files.flatMap(({ path, previousPath }) =>
    previousPath === null ? [path] : [previousPath, path],
  );
  const sensitive = paths.filter((path) => matchesAny(path, PROTECTED_FILES));
  const problems = [
    diff === undefined && 'The diff is too large to search it for secrets.',
    files.length > filesMax &&
      `${files.length} files changed. With more than ${filesMax}, a person must decide. An operator can raise WHOOSH_PULL_REQUEST_FILES_MAX.`,
  ].filter((problem) => problem !== false);
  const instructions = paths.filter(isInstruction);
  const warnings = [
    sensitive.length > 0 &&
      `Changes files with special rights: ${sensitive.join(', ')}. Read them before CI runs them.`,
  ].filter((warning) => warning !== false);
  return {
    secrets: secretsIn(addedLines(diff ?? ''), known),
    problems,
    warnings,
    ...(instructions.length > 0 && {
      rulesWarning: `Changes the rules for agents: ${instructions.join(', ')}. After the merge, later tasks follow them.`,
    }),
    ...(changesPages(files, diff) && { changesPages: true }),
  };
}

/** For commits that no agent has submitted. A secret in them makes the pull request a draft, but does not close it. */
export function withPushedSecrets({ secrets, problems, ...rest }: CheckedDiff): Omit<CheckedDiff, 'secrets'> {
  const found = `A pushed commit seems to contain a secret (${secrets.join(', ')}). Revoke it, and remove it from the branch.`;
  return { problems: secrets.length === 0 ? problems : [found, ...problems], ...rest };
}

/** Removed lines are in the repository already. An added line can begin with `++ ` and look like the name of a file. */
function addedLines(diff: string): string {
  return diff
    .replaceAll(/^\+\+\+ .*\n(?=@@ )/gm, '')
    .split('\n')
    .filter((line) => line.startsWith('+'))
    .map((line) => line.slice(1))
    .join('\n');
}
