/** Chooses the jobs whose checks can share one checkout, and names the others. */
import { readJobs } from '../read/files.ts';
import { type RepositoryView, type TranslatedJob } from '../translate/job-facts.ts';
import { foreignFolders, translateJob } from '../translate/job.ts';
import { isDeployJob } from '../translate/publishing.ts';
import { startsRunner } from '../translate/roles.ts';
import { MATRIX_ENTRIES_MAX } from '../../../plan/left-out-reasons.ts';
import { type LeftOut, type LeftOutReason } from '../../../plan/plan.ts';
import { listPipelines, listWorkflows, UNREAD_CI, WORKFLOWS } from '../../../repository/ci-files.ts';
import { isWithin } from '../../../repository/repository-folder.ts';
import { fitExtra, withOwnFiles } from './extra-jobs.ts';
import { type Entry, isForDocumentation, type Matrix, sortMatrix, testsCode } from './matrix-entries.ts';
import { withOwnServers } from './own-servers.ts';
import { identify, repeats, withoutVersions } from './same-checks.ts';
import { type ChosenJob, type SortedJob, sortLines, testLines } from './sort-lines.ts';
import { nameUnusedJob } from './unused-jobs.ts';

const JOBS_USED_MAX = 8;

export interface Choice {
  readonly jobs: ChosenJob[];
  /** The jobs whose tests do not run, and those without tests. They still give versions, servers and linters. */
  readonly unused: TranslatedJob[];
  readonly leftOut: LeftOut[];
}

/** @param cost the cheapest entry of a matrix runs */
export function chooseJobs(
  view: RepositoryView,
  cost: (job: TranslatedJob, earlier: readonly ChosenJob[]) => number,
): Choice {
  const root = view.folderAt('');
  const { active, hidden } = listWorkflows(root.paths);
  const [pipelines = [], ...replaced] = listPipelines(root.paths).filter((files) => files.length > 0);
  const read = [...readJobs(root, [...active, ...pipelines])];
  const unread = root.paths.filter((path) => UNREAD_CI.test(path));
  const leftOut = [
    ...wholeFiles(unread, 'other_ci'),
    ...wholeFiles([...hidden, ...replaced.flat()], 'other_folder'),
    ...read.filter((it) => 'reason' in it),
  ];
  const choice: Choice = { jobs: [], unused: [], leftOut };
  const costNow = (job: TranslatedJob) => cost(job, choice.jobs);
  const matrices = read
    .flatMap((it) =>
      'reason' in it
        ? []
        : sortMatrix(
            it.variants.map((job) => translateJob(job, view)),
            it.entries,
            costNow,
          ),
    )
    .toSorted(({ entries: [one] }, { entries: [other] }) => rank(one) - rank(other));
  // Further entries and builds come last, so that they do not use up the limit of jobs.
  const { tests = [], others = [] } = Object.groupBy(matrices, ({ entries: [first] }) =>
    testsCode(first) ? 'tests' : 'others',
  );
  const addFirstEntry = ({ entries, size }: Matrix): Matrix => {
    const matrix = sortMatrix(entries, size, costNow);
    addEntry(choice, matrix.entries[0], matrix);
    return matrix;
  };
  for (const matrix of tests.map(addFirstEntry)) addFurtherEntries(choice, matrix);
  for (const matrix of others)
    if (addEntry(choice, matrix.entries[0], matrix)) addFurtherEntries(choice, matrix);
  return { ...choice, jobs: withOwnFiles(choice.jobs).map((job) => withAllPaths(job, tests)) };
}

function wholeFiles(files: readonly string[], reason: LeftOutReason): LeftOut[] {
  return files.map((file) => ({ text: 'all jobs', file, reason }));
}

/** Of two jobs with the same tests, one with servers is better, because tests often skip without them. A job that lacks something comes last. */
function rank({ gap, servers, job }: TranslatedJob): number {
  const flaws = [
    job.skip || isDeployJob(job),
    gap,
    job.isAfterMerge,
    servers.length === 0,
    /cov|sonar|release|publish/i.test(job.file + job.name),
  ];
  return flaws.reduce<number>((sum, flaw) => sum * 2 + (flaw ? 1 : 0), 0);
}

function addFurtherEntries(choice: Choice, matrix: Matrix): void {
  const [first, ...others] = matrix.entries;
  if (first.job.skip || isDeployJob(first.job)) return;
  const tried = others.filter((entry) => testsCode(first) || !entry.isOtherVersion);
  const own = tried.filter((entry) => addEntry(choice, entry, matrix));
  const count = matrix.size - 1 - own.length;
  const { name, file } = first.job;
  const text = `${count} of ${matrix.size} variants of job ${name}`;
  if (count > 0) choice.leftOut.push({ text, file, reason: 'matrix', role: 'variant', ...systemOf(first) });
}

/** Returns false when the entry is only a further version or system. */
function addEntry({ jobs, unused, leftOut }: Choice, entry: Entry, { entries }: Matrix): boolean {
  const { job } = entry;
  const isFirst = entry === entries[0];
  const sorted = sortLines(entry, jobs);
  const { checks, dropped } = sorted;
  const siblings = jobs.filter((it) => it.job.file === job.file && it.job.name === job.name);
  const leave = (parts: readonly LeftOut[]): number =>
    leftOut.push(
      ...parts.map((it) => (it.role === 'tests' && job.paths.length > 0 ? { ...it, paths: job.paths } : it)),
    );
  // Two workflows can call the same job, which is then in use.
  if (checks.length === 0 && (!isFirst || siblings.length > 0)) {
    const parts = [...entry.leftOut, ...dropped].filter(({ role }) => role !== undefined);
    const named = leftOut.filter(({ paths = job.paths }) => paths.join() === job.paths.join());
    leave(
      parts.filter(({ text }) => !named.some((it) => withoutVersions(it.text) === withoutVersions(text))),
    );
    return false;
  }
  // Beside another CI, a file can be an outdated copy, which must not change the install.
  const isMain =
    isFirst &&
    checks.some(({ line, isExtra }) => line.role === 'tests' && !isExtra) &&
    WORKFLOWS.test(job.file) === WORKFLOWS.test((jobs[0]?.job ?? job).file);
  const served = withOwnServers(sorted, jobs);
  const fitted = served && (isMain ? served : fitExtra(served, jobs));
  const isMoot = job.isAfterMerge === true && jobs.some((it) => !it.job.isAfterMerge);
  const reason = whyUnused(sorted, jobs) ?? (isMoot && !isMain ? 'condition' : undefined);
  if (served && fitted && reason === undefined && siblings.length < MATRIX_ENTRIES_MAX) {
    const versions = entries.filter((it) => it !== entry && it.job.entry === job.entry && testsCode(it));
    jobs.push({ ...fitted, versions: isMain ? versions : [] });
    leave([...entry.leftOut, ...served.dropped]);
    if (!testsCode(entry)) unused.push(entry);
  } else {
    const named = nameUnusedJob(sorted, reason ?? (isFirst ? 'conflict' : 'matrix_entry'), jobs);
    const whole: LeftOut = { text: `job ${job.name}`, file: job.file, reason: reason ?? 'conflict' };
    leave(
      isMoot || (isDeployJob(job) && !testsCode(entry))
        ? [whole]
        : named.map((it) => ({ ...it, ...systemOf(entry) })),
    );
    if (isFirst && job.skip !== 'machine') unused.push(entry);
  }
  return !entry.isOtherVersion;
}

function systemOf(entry: Entry): Pick<LeftOut, 'isOtherSystem'> {
  return entry.job.hasOtherSystem && testsCode(entry) ? { isOtherSystem: true } : {};
}

function whyUnused(entry: SortedJob, earlier: readonly ChosenJob[]): LeftOutReason | undefined {
  const { job, gap, leftOut, checks } = entry;
  if (job.skip) return job.skip;
  if (isDeployJob(job)) return 'publishes';
  const isEmpty = checks.length === 0;
  if (!testsCode(entry)) {
    if ((job.isAfterMerge || isEmpty) && leftOut.some(({ reason }) => reason === 'publishes'))
      return 'publishes';
    if (isEmpty || gap || isForDocumentation(entry) || leftOut.some(({ role }) => role === 'tests'))
      return 'no_tests';
  }
  if (isEmpty) return 'repeated';
  const folders = (it: ChosenJob) => testLines(it).map(({ folder }) => folder);
  const foreign = foreignFolders(job);
  if (folders(entry).some((it) => foreign.some((other) => isWithin(it ?? '', other)))) return 'download';
  // A job that may lack something is worth a try only when no other job tests its folder. The name of a script does not outweigh a runner.
  const hasRunner = ({ checks }: ChosenJob): boolean => checks.some(({ line }) => startsRunner(line.reached));
  const rivals = gap === 'docker' && hasRunner(entry) ? earlier.filter(hasRunner) : earlier;
  if (gap && rivals.flatMap(folders).some((it) => folders(entry).includes(it))) return gap;
  return earlier.length === JOBS_USED_MAX ? 'limit' : undefined;
}

/** Tests that several workflows start run for the paths of each. */
function withAllPaths(chosen: ChosenJob, all: readonly Matrix[]): ChosenJob {
  const { job, checks } = chosen;
  if (job.paths.length === 0) return chosen;
  const isShared = all.some(
    ({ entries: [other] }) =>
      !other.job.isAfterMerge &&
      other.job.paths.join() !== job.paths.join() &&
      other.lines.some(
        (line) => line.role === 'tests' && checks.some(({ identity }) => repeats(identify(line), identity)),
      ),
  );
  return isShared ? { ...chosen, job: { ...job, paths: [] } } : chosen;
}
