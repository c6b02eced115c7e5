/** Sorts the lines of a job into install, setup and checks. */
import { findLanguage, listsDependencies } from '@whoosh/ecosystems';
import { type LeftOutReason } from '../../plan/left-out.ts';
import { type LeftOut } from '../../plan/plan.ts';
import { type JobLine, type RepositoryView, type TranslatedJob } from '../../facts/ci/translate/job.ts';
import { asWritten } from '../../facts/ci/translate/lines.ts';
import { isBuild, testSignature } from '../../facts/ci/translate/roles.ts';

const CHECKS_OF_JOB_MAX = 6;
const BUILDS_OF_JOB_MAX = 2;
/** Any other line after the tests could upload something. */
const PREPARES_BUILD = /^(?:mkdir|cp|touch) |\b(?:generate|codegen)\b/;

export interface JobCheck {
  readonly line: JobLine;
  /** The lines between the check before it and this one. */
  readonly before: readonly JobLine[];
  readonly isExtra: boolean;
}

export interface ChosenJob extends Pick<TranslatedJob, 'job' | 'tools' | 'servers' | 'env'> {
  readonly install: readonly JobLine[];
  readonly setup: readonly JobLine[];
  readonly checks: readonly JobCheck[];
  readonly versions?: readonly TranslatedJob[];
}

/**
 * What precedes the first tests is install or setup, and what stands between two checks belongs to the second. An install moves before the
 * setup, and so into the cache, unless it can depend on a line of the setup. A build after the last tests is a check.
 */
export function sortLines(
  translated: TranslatedJob,
  earlier: readonly ChosenJob[],
  view: RepositoryView,
  signatureOf: (line: JobLine) => string = ({ reached }) => testSignature(reached),
): { chosen: ChosenJob; dropped: LeftOut[] } {
  const [install, setup, checks, dropped]: [JobLine[], JobLine[], JobCheck[], LeftOut[]] = [[], [], [], []];
  const drop = (lines: readonly JobLine[], reason: LeftOutReason) =>
    dropped.push(...lines.map(({ text, file }) => ({ text, file, reason })));
  const signatures = new Set(earlier.flatMap((job) => job.checks.map(({ line }) => signatureOf(line))));
  const first = translated.lines.findIndex(({ role }) => role === 'tests');
  let pending: JobLine[] = [];
  for (const [index, line] of translated.lines.entries()) {
    if (line.role === 'install' || line.role === 'setup') {
      (index > first
        ? pending
        : line.role === 'install' && isIndependent(line, setup, view)
          ? install
          : setup
      ).push(line);
    } else if (signatures.has(signatureOf(line)) || translated.lines.some((it) => includesTests(it, line)))
      drop([line], 'repeated');
    else if (checks.filter((it) => it.line.role === line.role).length === CHECKS_OF_JOB_MAX)
      drop([line], 'limit');
    else {
      signatures.add(signatureOf(line));
      checks.push({
        line,
        isExtra:
          line.isCheckedLater === true &&
          line.role === 'tests' &&
          checks.some((it) => it.line.role === 'tests'),
        before: line.role === 'tests' ? pending : pending.filter(({ role }) => role === 'install'),
      });
      if (line.role === 'tests') pending = [];
    }
  }
  const builds = pending.filter(
    (it) => it.role === 'setup' && !it.installs && !it.mayFail && isBuild(it.reached),
  );
  for (const [index, line] of builds.entries()) {
    const before = pending
      .slice(0, pending.indexOf(line))
      .filter((it) => it.role === 'install' || it.installs !== undefined || PREPARES_BUILD.test(it.text));
    if (signatures.has(signatureOf(line))) drop([line], 'repeated');
    else if (index >= BUILDS_OF_JOB_MAX) drop([line], 'limit');
    else checks.push({ line: { ...line, role: 'lint' }, before, isExtra: true });
  }
  drop(
    pending.filter((line) => !builds.includes(line) && !checks.some(({ before }) => before.includes(line))),
    'after_tests',
  );
  return { chosen: { ...translated, install, setup, checks }, dropped };
}

function includesTests(line: JobLine, other: JobLine): boolean {
  const [command, part] = [asWritten(line.text), asWritten(other.text)];
  const shellOf = ({ role, env, prelude }: JobLine): string => JSON.stringify([role, env, prelude]);
  return findLanguage(command)?.supersedes?.(command, part) === true && shellOf(line) === shellOf(other);
}

function isIndependent(
  { folder = '', prelude }: JobLine,
  setup: readonly JobLine[],
  { folderAt }: RepositoryView,
): boolean {
  const earlier = setup.filter(({ role, installs }) => role === 'install' || installs === undefined);
  const canAffect = ({ role, text }: JobLine): boolean =>
    role === 'install' ||
    /venv|\bconfig (?:set|--)|\.\w+rc\b|^\w+ (?:lock|add|mod) /.test(text) ||
    text.split(/[\s>"']+/).some(listsDependencies);
  return (
    earlier.length === 0 ||
    (folderAt(folder).paths.length > 0 &&
      prelude.every((it) => /^cd |\/activate$/.test(it)) &&
      !earlier.some(canAffect))
  );
}
