/** What pull requests say about a setup by an agent. */
import { type work } from '@whoosh/contracts';
import { codeBlock, foldedSection, shortCommit } from '@whoosh/pull-request-text';
import { spaceClosingPhrases } from '@whoosh/stdx';

const FILES_SHOWN_MAX = 10;

/** Empty for the result of other work. */
export function setupText({
  setup,
  head,
}: {
  readonly setup?: work.VerifiedSetup | undefined;
  readonly head: string;
}): string {
  if (setup === undefined) return '';
  const { commands, tests, files, unrun_files: unrun } = setup;
  const ofTests =
    tests.found === 0 ? '' : `, and **${tests.run} of ${tests.found} tests** that WHOOSH finds in them`;
  const title = 'Test files that still do not run';
  const list =
    unrun.length > FILES_SHOWN_MAX ? foldedSection(title, block(unrun)) : `${title}:\n\n${block(unrun)}`;
  return [
    `WHOOSH has run this for commit ${shortCommit(head)}, in a fresh sandbox without secrets:`,
    block(commands),
    `The checks report **${files.run} of ${files.found} test files**${ofTests}.`,
    ...(unrun.length === 0 ? [] : [list]),
    'Read the commands before you merge, because they will run for every task. WHOOSH then checks its open pull requests again.',
  ].join('\n\n');
}

/** Empty unless a better `.whoosh.yaml` could check more of the change. */
export function setupOffer(checks: readonly work.CheckResult[] | undefined): string {
  const hasGap =
    checks?.length === 0 ||
    checks?.some(({ cause }) => cause === 'uncovered' || cause === 'no_tests' || cause === 'tests_not_run');
  return hasGap
    ? 'If WHOOSH misses tests of this repository, comment `@whoosh setup`, and an agent proposes a `.whoosh.yaml`.'
    : '';
}

function block(lines: readonly string[]): string {
  return spaceClosingPhrases(codeBlock(lines.join('\n')));
}
