/** Names what CI checks in a job that does not run here. */
import { chooseServer } from '@whoosh/ecosystems/servers';
import { OTHER_SYSTEM } from '../read/jobs.ts';
import { roleOfTitle } from '../read/titles.ts';
import { type Server } from '../translate/servers.ts';
import { type TranslatedJob } from '../translate/job-facts.ts';
import { CHECKS_NOTHING } from '../translate/job.ts';
import { isBuild } from '../translate/roles.ts';
import { type LeftOut, type LeftOutReason } from '../../../plan/plan.ts';
import { type ReachedCommand } from '../../../shell/reach.ts';
import { testsCode } from './matrix-entries.ts';
import { hasSameCommand } from './same-checks.ts';
import { type ChosenJob, nameLine, preparationLines, type SortedJob, testLines } from './sort-lines.ts';

/** Its tests stand under the name of the job, and its builds and linters under their commands. */
export function nameUnusedJob(
  entry: SortedJob,
  reason: LeftOutReason,
  used: readonly ChosenJob[],
): LeftOut[] {
  const { job } = entry;
  const whole = { text: `job ${job.name}${job.entry ? ` (${job.entry})` : ''}`, file: job.file, reason };
  const known = used.flatMap(({ checks }) => checks.map(({ identity }) => identity));
  const running = used.flatMap(testLines).flatMap(({ reached }) => reached);
  const isElsewhere =
    reason === 'machine' || (OTHER_SYSTEM.test(job.name) && !/linux|ubuntu/i.test(job.name));
  const ofChecks = entry.checks.map(({ line, identity }): LeftOut => {
    if (line.role !== 'tests') return nameLine(line, reason, entry);
    if (!testsCode(entry)) return { ...whole, role: 'lint' };
    if (known.some((it) => hasSameCommand(identity, it))) return { ...whole, role: 'variant' };
    // Options differ from system to system, although the tests are the same.
    if (isElsewhere && running.some((it) => beforeOptions(it) === beforeOptions(line.reached[0])))
      return { ...whole, role: 'variant' };
    const same = used.filter((job) => job.checks.some((it) => it.identity.signature === identity.signature));
    if (same.some((it) => hasRelatedServers(entry, it))) return { ...whole, role: 'variant' };
    // With other variables, the same command runs other tests.
    const isOtherMode = reason !== 'machine' && same.length > 0;
    return { ...whole, role: 'tests', ...(!isOtherMode && { signature: identity.signature }) };
  });
  const builds = entry.setup
    .filter((it) => isBuild(it.reached) && !it.installs)
    .map((it) => nameLine(it, reason, entry));
  const parts = [...entry.leftOut, ...entry.dropped]
    .filter((it) => it.role !== undefined || it.reason === 'invalid')
    .map((it): LeftOut => {
      if (it.role !== 'tests') return it;
      if (it.reason === 'action' && isElsewhere && running.length > 0) return { ...it, role: 'variant' };
      return it.reason === 'docker' || it.reason === 'browser' ? { ...it, text: whole.text } : it;
    });
  const all = [...ofChecks, ...builds, ...parts];
  if (all.some(({ text }) => text === whole.text)) return all;
  const role = testsCode(entry) ? roleOfRepeat(entry, used) : all.length === 0 && roleOfUnknown(entry);
  return [...all, { ...whole, ...(role && { role }) }];
}

function beforeOptions(command: ReachedCommand | undefined): string {
  return `${command?.folder}: ${command?.bare.replace(/ (?:-|\w+=).*/s, '')}`;
}

/** Whether a job has MariaDB where the other has MySQL, or Valkey for Redis. That counts like another version. */
function hasRelatedServers({ servers }: TranslatedJob, other: ChosenJob): boolean {
  const kindsOf = (some: readonly Server[]) =>
    some.flatMap(({ entry }) => chooseServer(entry.server)?.kind ?? []);
  const running = kindsOf(other.servers);
  const own = kindsOf(servers);
  return (
    own.some((kind) => !running.includes(kind)) &&
    own.every(({ port }) => running.some((it) => it.port === port))
  );
}

function roleOfRepeat(
  { job, tools, servers, gap, lines }: TranslatedJob,
  used: readonly ChosenJob[],
): LeftOut['role'] {
  const done = new Set(used.flatMap(preparationLines).map(({ text }) => text));
  const specs = used.flatMap((it) => it.tools).map(({ spec }) => spec);
  const running = used.flatMap((it) => it.servers).map(({ entry }) => entry.server);
  const isSame =
    lines.every(({ role, text }) => role !== 'install' || done.has(text)) &&
    tools.every(({ spec, reason }) => reason === undefined || specs.includes(spec)) &&
    servers.every(({ entry }) => running.includes(entry.server));
  return isSame && !gap && !job.skip ? undefined : 'variant';
}

/** A job without a checkout, such as one that sets labels, cannot check the code. */
function roleOfUnknown({ job, leftOut }: TranslatedJob): LeftOut['role'] {
  const hasCode = job.steps.some(({ uses, image }) => uses.includes('/checkout@') || image !== undefined);
  const hasUnknown = leftOut.some(({ reason }) => !CHECKS_NOTHING.includes(reason));
  const isExempt = leftOut.some(({ reason }) => reason === 'publishes' || reason === 'optional');
  return hasCode && hasUnknown && !isExempt ? (roleOfTitle(job.name) ?? 'lint') : undefined;
}
