/** What pull requests say about a setup by an agent. */
import { type work } from '@whoosh/contracts';
import { codeBlock, codeSpan, foldedSection, shortCommit } from '@whoosh/pull-request-text';
import { spaceClosingPhrases } from '@whoosh/stdx';

const FILES_SHOWN_MAX = 10;
const PATH_CHARACTERS_MAX = 200;

/** Empty for the result of other work. */
export function setupText({
  setup,
  head,
}: {
  readonly setup?: work.VerifiedSetup | undefined;
  readonly head: string;
}): string {
  if (setup === undefined) return '';
  const { commands, keeps_checks: keepsChecks, seed_script: seed } = setup;
  const effect = keepsChecks
    ? 'The install and the checks stay as they are.'
    : 'After the merge, WHOOSH checks its open pull requests again.';
  return [
    ...(commands.length === 0
      ? []
      : [
          `These commands will run for later tasks. WHOOSH has tried them for commit ${shortCommit(head)}, in a fresh sandbox without secrets:`,
          block(commands),
        ]),
    ...(seed === undefined ? [] : [describeSeed(seed)]),
    `${describeReach(setup)} ${effect}`,
    ...listUnrun(setup.unrun_files),
  ].join('\n\n');
}

function describeSeed({ path, text, is_cut: isCut }: NonNullable<work.VerifiedSetup['seed_script']>): string {
  const rest = isCut ? '\n\nThis is its beginning. *Files changed* has all of it.' : '';
  return foldedSection(
    'The new seed script',
    `${codeSpan(path, PATH_CHARACTERS_MAX)}:\n\n${block([text.trimEnd()])}${rest}`,
  );
}

function describeReach({ tests, files }: work.VerifiedSetup): string {
  if (files.found === 0) return 'WHOOSH finds **no tests** in this repository.';
  const ofTests =
    tests.found === 0 ? '' : `, and **${tests.run} of ${tests.found} tests** that WHOOSH finds in them`;
  return `The checks report **${files.run} of ${files.found} test files**${ofTests}.`;
}

function listUnrun(paths: readonly string[]): string[] {
  if (paths.length === 0) return [];
  const title = 'Test files that still do not run';
  return [
    paths.length > FILES_SHOWN_MAX ? foldedSection(title, block(paths)) : `${title}:\n\n${block(paths)}`,
  ];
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
