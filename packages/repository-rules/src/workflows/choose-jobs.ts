/** Chooses the jobs whose tests can share one checkout, and sorts their lines into install, setup and checks. */
import { listsDependencies, runnerCommand } from '@whoosh/ecosystems';
import { canonicalJson } from '@whoosh/stdx';
import { type LeftOut } from '../plan.ts';
import { type LeftOutReason } from '../left-out.ts';
import { type Job, type JobVariants, readJobs } from './read/jobs.ts';
import { type JobLine, type RepositoryView, type TranslatedJob, translateJob } from './translate/job.ts';
import { testSignature } from './translate/roles.ts';
import { portOf, type Server } from './translate/servers.ts';

const JOBS_USED_MAX = 8;
const CHECKS_OF_JOB_MAX = 6;
/** With these reasons, a job that seems to run no tests may run some. */
const HIDES_TESTS: readonly LeftOutReason[] = ['docker', 'browser'];
const DOCUMENTATION_JOB = /(?:^|[^a-z])(?:docs?|documentation)(?![a-z])/i;

export interface JobCheck {
  readonly line: JobLine;
  /** The lines between the check before it and this one. */
  readonly before: readonly JobLine[];
}

export interface ChosenJob extends Pick<TranslatedJob, 'job' | 'tools' | 'servers' | 'env'> {
  readonly install: readonly JobLine[];
  readonly setup: readonly JobLine[];
  readonly checks: readonly JobCheck[];
}

/** Of two jobs with the same tests, one with servers is better, because tests often skip without them. A job that lacks something comes last. */
export function chooseJobs(view: RepositoryView): { jobs: ChosenJob[]; leftOut: LeftOut[] } {
  const leftOut: LeftOut[] = [];
  const candidates: TranslatedJob[] = [];
  for (const found of readJobs(view.folderAt(''))) {
    const result = 'reason' in found ? [found] : findTestJob(found, view);
    if (Array.isArray(result)) leftOut.push(...result);
    else candidates.push(result);
  }
  const rank = ({ gap, servers, job }: TranslatedJob): number =>
    (gap ? 4 : 0) + (servers.length > 0 ? 0 : 2) + Number(/cov|sonar/i.test(job.file + job.name));
  const jobs: ChosenJob[] = [];
  for (const candidate of candidates.toSorted((one, other) => rank(one) - rank(other))) {
    const { chosen, dropped } = sortLines(candidate, jobs, view);
    const reason = whyUnused(chosen, candidate.gap, jobs);
    // Two workflows can call the same job, which is then in use.
    const isUsed = jobs.some(({ job }) => job.file === chosen.job.file && job.name === chosen.job.name);
    if (reason === undefined) {
      jobs.push(chosen);
      leftOut.push(...candidate.leftOut, ...dropped);
    } else if (reason !== 'repeated' || !isUsed) leftOut.push(wholeJob(candidate.job, reason));
  }
  return { jobs, leftOut };
}

function findTestJob({ variants, entries }: JobVariants, view: RepositoryView): TranslatedJob | LeftOut[] {
  const [first] = variants;
  const hidden: LeftOut[] = [];
  for (const variant of variants) {
    const translated = translateJob(variant, view);
    if (translated === 'publishes') return [wholeJob(first, translated)];
    const others: LeftOut[] =
      entries > 1
        ? [
            {
              text: `${entries - 1} of ${entries} variants of job ${first.name}`,
              file: first.file,
              reason: 'matrix',
            },
          ]
        : [];
    const tests = translated.lines.filter(({ role }) => role === 'tests');
    // In a job for the documentation, a script such as `test-links` is no test of the code.
    if (DOCUMENTATION_JOB.test(first.name) ? tests.some(startsRunner) : tests.length > 0)
      return { ...translated, leftOut: [...translated.leftOut, ...others] };
    if (variant === first)
      hidden.push(
        ...translated.leftOut.filter(
          ({ reason, text }) =>
            HIDES_TESTS.includes(reason) || (reason !== 'container' && /(?<!la)tests?\b|spec\b/i.test(text)),
        ),
      );
  }
  const reason = HIDES_TESTS.find((it) => hidden.some((each) => each.reason === it));
  return reason === undefined ? [...hidden, wholeJob(first, 'no_tests')] : [wholeJob(first, reason)];
}

function startsRunner({ reached }: JobLine): boolean {
  return reached.some(({ bare }) => runnerCommand(bare) !== undefined);
}

function wholeJob({ name, file }: Job, reason: LeftOutReason): LeftOut {
  return { text: `job ${name}`, file, reason };
}

function whyUnused(
  chosen: ChosenJob,
  gap: LeftOutReason | undefined,
  earlier: readonly ChosenJob[],
): LeftOutReason | undefined {
  const folders = ({ checks }: ChosenJob) =>
    checks.flatMap(({ line }) => (line.role === 'tests' ? [line.folder] : []));
  const login = ({ entry }: Server): string =>
    canonicalJson({ ...entry, server: entry.server.replace(/:.*/, ''), port: 0 });
  if (folders(chosen).length === 0) return 'repeated';
  // A job that may lack something is worth a try only when no other job tests its folder. The name of a script does not outweigh a runner.
  const hasRunner = ({ checks }: ChosenJob): boolean => checks.some(({ line }) => startsRunner(line));
  const rivals = gap === 'docker' && hasRunner(chosen) ? earlier.filter(hasRunner) : earlier;
  if (gap && rivals.flatMap(folders).some((it) => folders(chosen).includes(it))) return gap;
  const taken = earlier.flatMap(({ servers }) => servers);
  if (
    chosen.servers.some((one) =>
      taken.some((other) => portOf(one) === portOf(other) && login(one) !== login(other)),
    )
  )
    return 'conflict';
  return earlier.length === JOBS_USED_MAX ? 'limit' : undefined;
}

/**
 * What precedes the first tests is install or setup, and what stands between two checks belongs to the second. An install moves before the
 * setup, and so into the cache, unless it can depend on a line of the setup.
 */
function sortLines(
  translated: TranslatedJob,
  earlier: readonly ChosenJob[],
  view: RepositoryView,
): { chosen: ChosenJob; dropped: LeftOut[] } {
  const [install, setup, checks, dropped]: [JobLine[], JobLine[], JobCheck[], LeftOut[]] = [[], [], [], []];
  const drop = (lines: readonly JobLine[], reason: LeftOutReason) =>
    dropped.push(...lines.map(({ text, file }) => ({ text, file, reason })));
  const signatures = new Set(
    earlier.flatMap((job) => job.checks.map(({ line }) => testSignature(line.reached))),
  );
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
    } else if (signatures.has(testSignature(line.reached))) drop([line], 'repeated');
    else if (checks.filter((it) => it.line.role === line.role).length === CHECKS_OF_JOB_MAX)
      drop([line], 'limit');
    else {
      signatures.add(testSignature(line.reached));
      checks.push({
        line,
        before: line.role === 'tests' ? pending : pending.filter(({ role }) => role === 'install'),
      });
      if (line.role === 'tests') pending = [];
    }
  }
  drop(
    pending.filter((line) => !checks.some(({ before }) => before.includes(line))),
    'after_tests',
  );
  return { chosen: { ...translated, install, setup, checks }, dropped };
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
