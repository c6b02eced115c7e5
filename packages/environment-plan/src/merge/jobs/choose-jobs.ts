/** Chooses the jobs whose tests can share one checkout. */
import { runnerCommand } from '@whoosh/ecosystems';
import { canonicalJson } from '@whoosh/stdx';
import { type LeftOut } from '../../plan/plan.ts';
import { type LeftOutReason, MATRIX_ENTRIES_MAX } from '../../plan/left-out.ts';
import { listPipelines, listWorkflows, UNREAD_CI, WORKFLOWS } from '../../repository/ci-files.ts';
import { findFurtherEntries, fitEntry } from './matrix-entries.ts';
import { type Job, type JobVariants, readJobs, readWorkflow } from '../../facts/ci/read/jobs.ts';
import { readPipelines } from '../../facts/ci/read/pipelines.ts';
import { type ChosenJob, sortLines } from './sort-lines.ts';
import {
  type JobLine,
  type RepositoryView,
  type TranslatedJob,
  translateJob,
} from '../../facts/ci/translate/job.ts';
import { portOf, type Server } from '../../facts/ci/translate/servers.ts';

const JOBS_USED_MAX = 8;
/** With these reasons, a job that seems to run no tests may run some. */
const HIDES_TESTS: readonly LeftOutReason[] = ['docker', 'browser'];
const DOCUMENTATION_JOB = /(?:^|[^a-z])(?:docs?|documentation)(?![a-z])/i;

interface Candidate extends TranslatedJob {
  /** The entries of its matrix that run other tests. */
  readonly further: readonly TranslatedJob[];
  readonly versions: readonly TranslatedJob[];
}

type Cost = (entry: TranslatedJob) => number;

interface Choice {
  readonly jobs: ChosenJob[];
  readonly unused: TranslatedJob[];
  readonly leftOut: LeftOut[];
}

/** The first group of files with usable tests counts. The others are often outdated copies. */
export function chooseJobs(view: RepositoryView, cost: Cost): Choice {
  const root = view.folderAt('');
  const { active, hidden } = listWorkflows(root.paths);
  const all: Choice = {
    jobs: [],
    unused: [],
    leftOut: wholeFiles(
      root.paths.filter((path) => UNREAD_CI.test(path)),
      'other_ci',
    ),
  };
  const read = (file: string) => (WORKFLOWS.test(file) ? readWorkflow : readPipelines)(root, file);
  for (const files of [active, hidden, ...listPipelines(root.paths)]) {
    const { jobs, unused, leftOut } =
      all.jobs.length === 0
        ? chooseAmong(readJobs(files, read), view, cost)
        : { jobs: [], unused: [], leftOut: wholeFiles(files, 'other_folder') };
    all.jobs.push(...jobs);
    all.unused.push(...unused);
    all.leftOut.push(...leftOut);
  }
  return all;
}

function wholeFiles(files: readonly string[], reason: LeftOutReason): LeftOut[] {
  return files.map((file) => ({ text: 'all jobs', file, reason }));
}

/** Of two jobs with the same tests, one with servers is better, because tests often skip without them. A job that lacks something comes last. */
function chooseAmong(read: Iterable<JobVariants | LeftOut>, view: RepositoryView, cost: Cost): Choice {
  const unused: TranslatedJob[] = [];
  const leftOut: LeftOut[] = [];
  const candidates: Candidate[] = [];
  for (const found of read) {
    const result = 'reason' in found ? [found] : findTestJob(found, view, cost, unused);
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
  // Further entries come last, so that they do not use up the limit of jobs.
  for (const { job, further } of candidates) {
    const first = jobs.find((it) => it.job === job);
    const limit = jobs.length + MATRIX_ENTRIES_MAX - 1;
    for (const entry of further) {
      const { chosen, dropped } = fitEntry(entry, first, jobs, view);
      const reason =
        chosen === undefined || jobs.length === limit ? 'matrix_entry' : whyUnused(chosen, undefined, jobs);
      if (chosen === undefined || reason !== undefined) {
        const name = `${job.name} (${entry.job.entry})`;
        leftOut.push(wholeJob({ ...job, name }, reason === 'repeated' ? reason : 'matrix_entry'));
      } else {
        jobs.push(chosen);
        leftOut.push(...entry.leftOut, ...dropped);
      }
    }
  }
  return { jobs, unused, leftOut };
}

function findTestJob(
  { variants, entries }: JobVariants,
  view: RepositoryView,
  cost: Cost,
  unused: TranslatedJob[],
): Candidate | LeftOut[] {
  const [first] = variants;
  const hidden: LeftOut[] = [];
  const all = variants.map((it) => translateJob(it, view)).filter((it) => it !== 'publishes');
  if (all[0]?.job.entry !== first.entry || all.length === 0) return [wholeJob(first, 'publishes')];
  for (const translated of all.toSorted((one, other) => cost(one) - cost(other))) {
    const tests = translated.lines.filter(({ role }) => role === 'tests');
    // In a job for the documentation, a script such as `test-links` is no test of the code.
    if (DOCUMENTATION_JOB.test(first.name) ? tests.some(startsRunner) : tests.length > 0) {
      const further = findFurtherEntries(
        translated,
        variants.filter((it) => it.entry !== translated.job.entry),
        view,
      );
      const count = entries - 1 - further.length;
      const others: LeftOut = {
        text: `${count} of ${entries} variants of job ${first.name}`,
        file: first.file,
        reason: 'matrix',
      };
      return {
        ...translated,
        further,
        versions: all.filter((it) => it !== translated && it.job.entry === translated.job.entry),
        leftOut: [...translated.leftOut, ...(count > 0 ? [others] : [])],
      };
    }
    if (translated === all[0])
      hidden.push(
        ...translated.leftOut.filter(
          ({ reason, text }) =>
            HIDES_TESTS.includes(reason) ||
            reason === 'invalid' ||
            (reason !== 'container' && /(?<!la)tests?\b|spec\b/i.test(text)),
        ),
      );
  }
  unused.push(...all.slice(0, 1));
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
