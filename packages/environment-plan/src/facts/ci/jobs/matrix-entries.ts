/** A matrix can list suites, folders or modes beside versions and systems. */
import { type TranslatedJob } from '../translate/job-facts.ts';
import { startsRunner } from '../translate/roles.ts';

const DOCUMENTATION_JOB = /(?:^|[^a-z])(?:(?:mk)?docs?|documentation)(?![a-z])/i;

export interface Entry extends TranslatedJob {
  /** Whether an earlier entry differs from it only in versions and systems. */
  readonly isOtherVersion: boolean;
}

export interface Matrix {
  /** The cheapest entry with tests comes first. */
  readonly entries: readonly [Entry, ...Entry[]];
  /** This includes the entries for other systems, and those that are not read. */
  readonly size: number;
}

export function sortMatrix(
  variants: readonly TranslatedJob[],
  size: number,
  cost: (job: TranslatedJob) => number,
): Matrix {
  const all = variants
    .toSorted((one, other) => rank(one) - rank(other) || cost(one) - cost(other))
    .filter(({ job }, index) => index === 0 || job.entry !== undefined);
  const entries = all.map((entry, index): Entry => ({
    ...entry,
    isOtherVersion: all.slice(0, index).some((it) => it.job.entry === entry.job.entry),
  }));
  return { entries: entries as [Entry, ...Entry[]], size };
}

function rank(entry: TranslatedJob): number {
  return (testsCode(entry) ? 0 : 2) + Number(entry.job.entry === undefined);
}

export function isForDocumentation({ job }: TranslatedJob): boolean {
  return DOCUMENTATION_JOB.test(job.name);
}

/** In a job for the documentation, a script such as `test-links` is no test of the code. */
export function testsCode(entry: TranslatedJob): boolean {
  return entry.lines.some(
    (line) => line.role === 'tests' && (!isForDocumentation(entry) || startsRunner(line.reached)),
  );
}
