/** Sorts the lines of a job into install, setup and checks. */
import { findLanguage, listsDependencies, packageName } from '@whoosh/ecosystems';
import { roleOfTitle } from '../read/titles.ts';
import { checkedBy } from '../translate/checked.ts';
import { demandsCleanTree } from '../translate/format-checks.ts';
import { hasTestLine, type JobLine, type TranslatedJob } from '../translate/job-facts.ts';
import { asWritten } from '../../../shell/render.ts';
import { isBuild } from '../translate/roles.ts';
import { type LeftOut, type LeftOutReason } from '../../../plan/plan.ts';
import { assertsOnLeftOut, isInstall, isPlainUtility, kindOfLateLine, looksLikeTests } from './late-lines.ts';
import { type Entry } from './matrix-entries.ts';
import {
  identify,
  type Identity,
  repeats,
  repeatsApartFromVersions,
  repeatsInOtherVersion,
} from './same-checks.ts';

const CHECKS_OF_JOB_MAX = 12;
const LATE_CHECKS_MAX = 4;
/** Matches `npm config set …`, but not `git config --global user.name …`. */
const AFFECTS_INSTALL =
  /venv|\bconfig (?:set|--(?!\w+ (?:user\.|core\.(?:autocrlf|eol))))|\.\w+rc\b|^\w+ (?:lock|add|mod) /;

export interface JobCheck {
  readonly line: JobLine;
  /** The lines between the check before it and this one. */
  readonly before: readonly JobLine[];
  readonly isExtra: boolean;
  /** It can read what the earlier checks have written. */
  readonly needsEarlier?: boolean;
  readonly identity: Identity;
}

export interface ChosenJob extends Pick<TranslatedJob, 'job' | 'tools' | 'servers' | 'env'> {
  readonly install: readonly JobLine[];
  readonly setup: readonly JobLine[];
  readonly checks: readonly JobCheck[];
  /** The entries of its matrix that differ only in versions and systems. */
  readonly versions?: readonly TranslatedJob[];
}

export interface SortedJob extends Entry, ChosenJob {
  /** The lines that the sorting leaves out, beyond the `leftOut` of the translation. */
  readonly dropped: readonly LeftOut[];
}

/**
 * What precedes the first tests is install or setup, and what stands between two checks belongs to the second. An install moves before the
 * setup, and so into the cache, unless it can depend on a line of the setup.
 */
export function sortLines(translated: Entry, earlier: readonly ChosenJob[]): SortedJob {
  const repeatsJob = namesOtherVersion(translated, earlier) ? repeatsApartFromVersions : repeats;
  const isRepeat = translated.isOtherVersion ? repeatsInOtherVersion : repeatsJob;
  const [install, setup, checks, dropped]: [JobLine[], JobLine[], JobCheck[], LeftOut[]] = [[], [], [], []];
  const { lines, first } = findFirstCheck(translated);
  const known = earlier.flatMap((job) => [
    ...job.checks.map(({ identity }) => identity),
    ...[...job.setup, ...job.checks.flatMap(({ before }) => before)].map((line) => identify(line)),
  ]);
  let pending: JobLine[] = [];
  for (const [index, line] of lines.entries()) {
    const { text, file, role } = line;
    if (role === 'install' || role === 'setup') {
      if (index >= first) pending.push(line);
      // The verifier itself notices the tracked files that a setup rewrites.
      else if (demandsCleanTree(line)) dropped.push({ text, file, reason: 'not_needed' });
      else (role === 'install' && isIndependent(line, setup, translated) ? install : setup).push(line);
      continue;
    }
    const identity = identify(line, lines.slice(0, index));
    if (known.some((it) => isRepeat(identity, it)) || lines.some((it) => includesTests(it, line)))
      dropped.push({ text, file, reason: 'repeated' });
    else if (!hasTestLine(translated)) dropped.push(nameLine(line, 'no_tests', translated));
    else if (checks.filter((it) => it.line.role === role).length === CHECKS_OF_JOB_MAX)
      dropped.push({ text, file, reason: 'limit', role });
    else {
      const isFurther = line.isCheckedLater === true && checks.some((it) => it.line.role === 'tests');
      const isExtra =
        role === 'tests' && (isFurther || known.some((it) => it.signature === identity.signature));
      known.push(identity);
      const before = role === 'tests' ? pending : pending.filter((it) => it.role === 'install');
      checks.push({ line, identity, isExtra, before });
      if (role === 'tests') pending = [];
    }
  }
  // A tool that only a further check needs would be installed in each run.
  const installed = earlier.flatMap((job) => job.install.map(({ text }) => text));
  const needsTool = (hasTestLine(translated) ? pending : lines).some(
    (it) => it.role === 'install' && !it.installs && !installed.includes(it.text),
  );
  const late = sortLateLines(
    pending.map((it) => (needsTool && !looksLikeTests(it) ? { ...it, mayLackSomething: true } : it)),
    (identity) => known.some((it) => isRepeat(identity, it)),
    translated,
  );
  dropped.push(...late.dropped);
  return { ...translated, install, setup, checks: [...checks, ...late.checks], dropped };
}

/** Jobs can be copies of each other in the place of a matrix. Then their tests name a version that is not installed, as `tox -e py39` does. */
function namesOtherVersion({ tools, lines }: TranslatedJob, earlier: readonly ChosenJob[]): boolean {
  const installed = earlier.flatMap((job) => job.tools).filter(({ reason }) => reason !== undefined);
  const numbers = lines.flatMap(({ role, text }) => (role === 'tests' && text.match(/\d+(?:\.\d+)*/g)) || []);
  return tools.some(({ spec }) => {
    const other = installed.find((it) => packageName(it.spec) === packageName(spec));
    const version = spec.replace(/.*=/, '');
    return (
      other !== undefined &&
      other.spec !== spec &&
      numbers.some((it) => it === version || it === version.replace('.', ''))
    );
  });
}

/** In a job with a name such as `test` and without a known runner, the last command of its own stands for the tests. */
function findFirstCheck(translated: TranslatedJob): { lines: readonly JobLine[]; first: number } {
  const { lines, job, leftOut } = translated;
  if (hasTestLine(translated)) return { lines, first: lines.findIndex(({ role }) => role === 'tests') };
  const last = lines.findLast(
    (it) =>
      it.role === 'setup' &&
      !isPlainUtility(it) &&
      roleOfTitle(it.text) !== 'lint' &&
      /check|unknown/.test(kindOfLateLine(it, translated)),
  );
  if (last && roleOfTitle(job.name) === 'tests' && !leftOut.some(({ role }) => role === 'tests'))
    return {
      lines: lines.map((it) => (it === last ? { ...it, title: it.title || job.name } : it)),
      first: lines.indexOf(last),
    };
  return { lines, first: lines.findIndex((it) => !isInstall(it)) };
}

function sortLateLines(
  lines: readonly JobLine[],
  isKnown: (identity: Identity) => boolean,
  job: TranslatedJob,
): { checks: JobCheck[]; dropped: LeftOut[] } {
  const [checks, dropped]: [JobCheck[], LeftOut[]] = [[], []];
  let before: JobLine[] = [];
  for (const line of lines) {
    const { text, file } = line;
    const [kind, identity] = [kindOfLateLine(line, job), identify(line)];
    if (kind === 'preparation') before.push(line);
    else if (kind === 'idle') dropped.push({ text, file, reason: 'after_tests' });
    else if (isKnown(identity)) dropped.push({ text, file, reason: 'repeated' });
    else if (kind === 'unknown' || assertsOnLeftOut(line, job, dropped))
      dropped.push(nameLine(line, 'unknown', job));
    else if (checks.length === LATE_CHECKS_MAX) dropped.push(nameLine(line, 'limit', job));
    else {
      const needsEarlier = kind === 'check';
      checks.push({ line: { ...line, role: 'lint' }, before, identity, isExtra: true, needsEarlier });
      // A process in the background ends with its check.
      before = before.filter((it) => /& \}$|^sleep /.test(it.text));
    }
  }
  for (const line of before)
    if (!checks.some((it) => it.before.includes(line)))
      dropped.push({ text: line.text, file: line.file, reason: 'after_tests' });
  return { checks, dropped };
}

export function testLines({ checks }: ChosenJob): JobLine[] {
  return checks.map(({ line }) => line).filter(({ role }) => role === 'tests');
}

export function preparationLines({ install, setup }: ChosenJob): JobLine[] {
  return [...install, ...setup];
}

export function mapLines<Job extends ChosenJob>(job: Job, change: (line: JobLine) => JobLine): Job {
  const checks = job.checks.map((it) => ({ ...it, line: change(it.line), before: it.before.map(change) }));
  return { ...job, install: job.install.map(change), setup: job.setup.map(change), checks };
}

/** Names a line with which CI checks something. */
export function nameLine(line: JobLine, reason: LeftOutReason, { view }: TranslatedJob): LeftOut {
  const { text, file, reached } = line;
  const role = looksLikeTests(line) && !isBuild(reached) ? 'tests' : 'lint';
  return { text, file, reason, role, ...checkedBy(reached, view) };
}

function includesTests(line: JobLine, other: JobLine): boolean {
  const [command, part] = [asWritten(line.text), asWritten(other.text)];
  const shellOf = ({ role, env, prelude }: JobLine): string => JSON.stringify([role, env, prelude]);
  return findLanguage(command)?.supersedes?.(command, part) === true && shellOf(line) === shellOf(other);
}

function isIndependent(
  { folder = '', prelude }: JobLine,
  setup: readonly JobLine[],
  { view }: TranslatedJob,
): boolean {
  const earlier = setup.filter(({ role, installs }) => role === 'install' || installs === undefined);
  const canAffect = ({ role, text }: JobLine): boolean =>
    role === 'install' || AFFECTS_INSTALL.test(text) || text.split(/[\s>"']+/).some(listsDependencies);
  return (
    earlier.length === 0 ||
    (view.folderAt(folder).paths.length > 0 &&
      prelude.every((it) => /^cd |\/activate$/.test(it)) &&
      !earlier.some(canAffect))
  );
}
