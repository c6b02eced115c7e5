/** Puts the steps of a change in the place of those that it has replaced. All other checks stay those of the base. */
import { work } from '@whoosh/contracts';
import { bareCommand, findMissingProgram, listNames } from '@whoosh/ecosystems';
import { type Check, type EnvironmentPlan, renderLines, shortLine } from '@whoosh/environment-plan';
import { truncate } from '@whoosh/stdx';
import { findObstacle } from '../../checks/domain/obstacle.ts';
import { describeStepWithOutput } from '../../checks/domain/preparation.ts';
import { isStaticCheck } from '../../checks/domain/static-checks.ts';
import { type CommitRun } from '../../checks/types.ts';
import { type Replaced } from './replaced-steps.ts';

/** A step that fails for such a cause can work in CI. */
const OF_THE_MACHINE = new Set(['service', 'docker', 'proxy', 'machine', 'time']);

export interface Succession extends Replaced {
  readonly plan: EnvironmentPlan;
  /** What the base runs in the place of a check. */
  readonly predecessors: ReadonlyMap<Check, Check>;
  /** The replaced checks without a successor. */
  readonly removed: readonly Check[];
  /** What has really run and failed under the base's plan. */
  readonly failed: readonly work.CheckResult[];
  /** The commands of the change that run, for people. */
  readonly commands: readonly string[];
}

/** @param own the plan that the files of the change give */
export function planSuccession(
  base: EnvironmentPlan,
  own: EnvironmentPlan,
  replaced: Replaced & Pick<Succession, 'failed'>,
): Succession {
  // Two checks are equal when only their launchers differ, because those belong to the install.
  const findEqual = (plan: EnvironmentPlan, check: Check) =>
    plan.checks.find((each) => bare(each) === bare(check));
  const gone = replaced.checks.filter((check) => !findEqual(own, check));
  const fresh = own.checks.filter((check) => !findEqual(base, check));
  const [oldTests, newTests] = [gone, fresh].map((all) => all.filter((check) => !isStaticCheck(check)));
  const { pairs, unpaired } = pairLinters(gone.filter(isStaticCheck), fresh.filter(isStaticCheck));
  // Nothing tells which new check has the tests of which old one, so they are compared as a whole.
  const [before, after] = [join(oldTests), join(newTests)];
  if (after) for (const check of oldTests ?? []) pairs.set(check, after);
  for (const check of base.checks.filter((each) => !gone.includes(each))) {
    const equal = !replaced.failed.some(({ name }) => name === check.name) && findEqual(own, check);
    pairs.set(check, equal ? { ...equal, paths: check.paths } : check);
  }

  const predecessors = new Map([...pairs].map(([old, check]) => [check, (check === after && before) || old]));
  // One script of the base can have run linters and tests.
  const all = [...(before ? unpaired : []), ...base.checks.flatMap((check) => pairs.get(check) ?? [])];
  const checks = [...new Set(all)];
  const renamed = new Map([...pairs].map(([old, { name }]) => [old.name, name]));
  for (const { name } of newTests ?? []) renamed.set(name, after?.name ?? name);
  const projects = [...(base.projects ?? []), ...(own.projects ?? [])].map((project) => ({
    ...project,
    checks: project.checks.map((name) => renamed.get(name) ?? name),
  }));
  const known = new Set([base.install, base.setup, ...base.checks].map((step) => step?.run));
  const lines = [own.install, own.setup, ...checks].flatMap(
    (step) => (!known.has(step?.run) && step?.lines) || [],
  );
  return {
    ...replaced,
    plan: {
      ...own,
      checks,
      projects: base.projects && projects,
      leftOut: [...own.leftOut, ...base.leftOut.filter(({ role }) => role === 'tests')],
    },
    predecessors,
    removed: gone.filter((check) => !pairs.has(check)),
    commands: [...new Set(lines.map(({ text }) => shortLine(text)))],
  };
}

/** The steps of a change get neither secrets nor repairs, and have never run on the base. So what this machine lacks for them blames nobody. */
export function judgeSuccession(
  { plan, predecessors, failed, commands }: Succession,
  results: readonly work.CheckResult[],
  head: CommitRun | undefined,
): work.CheckResult[] {
  const step = head?.failedSteps.find(
    ({ name, exitCode, output }) =>
      name === 'tools' ||
      (name === 'install' && plan.secrets.length > 0) ||
      findMissingProgram(exitCode, output) !== undefined ||
      OF_THE_MACHINE.has(findObstacle(exitCode, output.split('\n'), 0)?.cause ?? ''),
  );
  const judged = results.map((result): work.CheckResult => {
    if (result.status !== 'failed') return result;
    const unknown = { ...result, status: 'could_not_run', new_failures: undefined } as const;
    if (step) return { ...unknown, cause: 'preparation', note: describeStepWithOutput(step) };
    const isOwn = plan.checks.some((it) => it.name === result.name && predecessors.get(it)?.run !== it.run);
    const program = isOwn && !head?.failedSteps.length && findMissingProgram(result.exit_code, result.output);
    return program ? { ...unknown, cause: 'program', note: `\`${program}\` is not installed.` } : result;
  });
  const others = judged.filter(({ name }) => !failed.some((it) => it.name === name));
  const [first, ...rest] = [...failed, ...others];
  const remark = commands.length > 0 && { own_steps: commands.slice(0, work.CHECK_TESTS_MAX) };
  return first ? [{ ...first, ...remark }, ...rest] : [];
}

export function describeRemoved({ name }: Check): string {
  return `The check "${name}" can no longer start, and the change has no check in its place.`;
}

function bare({ run, lines }: Check): string {
  return lines?.map(({ folder, text }) => `${folder} ${bareCommand(text)}`).join('\n') ?? run;
}

/** A linter follows one with the same last word, such as `lint`, or else any other. */
function pairLinters(gone: readonly Check[], fresh: readonly Check[]) {
  const [pairs, unpaired] = [new Map<Check, Check>(), [...fresh]];
  const isAlike = (old: Check, check: Check) => listNames(old.run).at(-1) === listNames(check.run).at(-1);
  for (const fits of [isAlike, () => true])
    for (const old of gone.filter((each) => !pairs.has(each))) {
      const check = unpaired.find((each) => fits(old, each));
      if (check === undefined) continue;
      unpaired.splice(unpaired.indexOf(check), 1);
      pairs.set(old, { ...check, paths: old.paths });
    }
  return { pairs, unpaired };
}

/** The result runs for every changed file, whatever the change's workflow says. */
function join(checks: readonly Check[] = []): Check | undefined {
  const [first] = checks;
  if (checks.length < 2) return first?.paths ? { ...first, paths: undefined } : first;
  const lines = checks.flatMap((check) => check.lines?.map((line) => ({ ...line, group: check.name })) ?? []);
  return {
    name: truncate(checks.map(({ name }) => name).join(', '), work.CHECK_NAME_CHARACTERS_MAX),
    run: renderLines(lines),
    lines,
    reports: checks.flatMap(({ reports }) => reports),
    prepare: [...new Set(checks.flatMap(({ prepare }) => prepare ?? []))].join(' && ') || undefined,
    isGuessed: true,
  };
}
