/** Orders the versions that a CI tests with, the cheapest first. */
import { packageName, type ToolNeed } from '@whoosh/ecosystems';
import { canonicalJson } from '@whoosh/stdx';
import { type ChosenJob } from './ci/jobs/sort-lines.ts';
import { type TranslatedJob } from './ci/translate/job-facts.ts';
import { costOf } from './ci/translate/tools.ts';

/** Most packages have prebuilt files for so many of the preferred release lines. */
const WELL_SUPPORTED_LINES = 3;
const COST = { gap: 1_000, unstable: 10_000, wanted: -100, shared: -50 };

export interface Version extends ToolNeed {
  /** The other entries of its matrix that run the same steps. When the machine has one of them, nothing is installed. */
  readonly equals?: readonly ToolNeed[];
}

/**
 * An entry without a fixed version is the cheapest, because the machine's program fits it.
 *
 * @param wanted the versions that repairs ask for, such as `python=3.11`
 * @param earlier the jobs that run already. Only their first version of a tool is installed, and a command can name the version of its entry
 */
export function costOfEntry(
  { job, tools, gap }: TranslatedJob,
  wanted: readonly string[],
  earlier: readonly ChosenJob[],
): number {
  const installed = earlier.flatMap((it) => pinned(it.tools));
  const isShared = ({ spec }: ToolNeed) =>
    installed.find((it) => packageName(it.spec) === packageName(spec))?.spec === spec;
  return pinned(tools).reduce(
    (sum, need) =>
      sum + (wanted.includes(need.spec) ? COST.wanted : isShared(need) ? COST.shared : 1 + costOf(need)),
    (gap ? COST.gap : 0) + (job.entry === undefined ? COST.unstable : 0),
  );
}

export function versionsOfJob({ tools, job, versions = [] }: ChosenJob): Version[] {
  const stepsOf = ({ env, steps }: ChosenJob['job']): string =>
    canonicalJson([env, steps.filter(({ run }) => run !== '').map((it) => [it.run, it.env, it.skip ?? ''])]);
  const same = versions.filter((it) => stepsOf(it.job) === stepsOf(job)).flatMap((it) => pinned(it.tools));
  const own = pinned(tools).map((need) => ({
    ...need,
    equals: same.filter(
      (it) => packageName(it.spec) === packageName(need.spec) && costOf(it) < WELL_SUPPORTED_LINES,
    ),
  }));
  return [
    ...own,
    ...versions.flatMap((it) => pinned(it.tools)).toSorted((one, other) => costOf(one) - costOf(other)),
  ];
}

export function pinned(tools: readonly ToolNeed[]): ToolNeed[] {
  return tools.filter(({ reason }) => reason !== undefined);
}
