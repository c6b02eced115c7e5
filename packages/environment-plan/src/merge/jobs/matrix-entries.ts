/** A matrix can list suites, folders or modes. Each such entry is a check, as far as it can share the checkout of the first one. */
import { canonicalJson } from '@whoosh/stdx';
import { type LeftOut } from '../../plan/plan.ts';
import { type Job } from '../../facts/ci/read/jobs.ts';
import { type ChosenJob, sortLines } from './sort-lines.ts';
import {
  type JobLine,
  type RepositoryView,
  type TranslatedJob,
  translateJob,
} from '../../facts/ci/translate/job.ts';
import { testSignature } from '../../facts/ci/translate/roles.ts';

/** Returns the entries whose tests have other commands or variables, for another reason than a version or a system. */
export function findFurtherEntries(
  first: TranslatedJob,
  others: readonly Job[],
  view: RepositoryView,
): TranslatedJob[] {
  const kinds = new Set([undefined, '', first.job.entry]);
  const found = [first];
  for (const job of others) {
    if (kinds.has(job.entry)) continue;
    kinds.add(job.entry);
    const entry = translateJob(job, view);
    if (entry === 'publishes') continue;
    // The variables of another version usually belong to that version.
    const isSameVersion = versionsOf(entry) === versionsOf(first);
    const testsOf = ({ lines }: TranslatedJob): string[] =>
      lines
        .filter(({ role }) => role === 'tests')
        .map((line) => (isSameVersion ? signatureWithVariables(line) : testSignature(line.reached)));
    if (!new Set(testsOf(entry)).isSubsetOf(new Set(found.flatMap(testsOf)))) found.push(entry);
  }
  return found.slice(1);
}

/**
 * An entry for another folder is a job like any other. In the same folder, it must not change what the first entry runs with: it gets no
 * install and no server, and its additional setup belongs to its first tests.
 *
 * @param first undefined when the first entry is not used
 */
export function fitEntry(
  entry: TranslatedJob,
  first: ChosenJob | undefined,
  earlier: readonly ChosenJob[],
  view: RepositoryView,
): { chosen: ChosenJob | undefined; dropped: LeftOut[] } {
  const { chosen, dropped } = sortLines(entry, earlier, view, (line) =>
    line.role === 'tests' ? signatureWithVariables(line) : testSignature(line.reached),
  );
  const tests = chosen.checks.find(({ line }) => line.role === 'tests');
  const isTested = earlier.some(({ checks }) =>
    checks.some(({ line }) => line.folder === tests?.line.folder),
  );
  if (!isTested) return { chosen, dropped };
  const beyond = (one: readonly JobLine[], other: readonly JobLine[]): JobLine[] =>
    one.filter((line) => !other.some(({ text, folder }) => text === line.text && folder === line.folder));
  const added = beyond(
    [...chosen.install, ...chosen.setup],
    earlier.flatMap(({ install, setup }) => [...install, ...setup]),
  );
  const started = new Set(earlier.flatMap(({ servers }) => servers.map((it) => canonicalJson(it.entry))));
  const fits =
    added.every(({ role, installs }) => role === 'setup' && installs === undefined) &&
    (added.length === 0 || beyond(first?.setup ?? [], chosen.setup).length === 0) &&
    chosen.servers.every((it) => started.has(canonicalJson(it.entry)));
  const checks = chosen.checks.map((check) => ({
    ...check,
    before: check === tests ? [...added, ...check.before] : check.before,
    isExtra: true,
  }));
  const tools = chosen.tools.filter(({ reason }) => reason === undefined);
  return { chosen: fits ? { ...chosen, tools, install: [], setup: [], checks } : undefined, dropped };
}

function versionsOf({ tools }: TranslatedJob): string {
  return JSON.stringify(tools.filter(({ reason }) => reason !== undefined));
}

/** A script can set variables too, as in `DB=mysql pytest`. */
function signatureWithVariables({ reached, env, prelude, text }: JobLine): string {
  return canonicalJson([testSignature(reached), env, prelude, text.match(/(?<![\w-])[A-Z_]+=\S*/g)]);
}
