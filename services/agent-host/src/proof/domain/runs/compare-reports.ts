/** What the reports of a check on the base and with the change say about the tests that the base has. */
import { type Outcome } from '../../../checks/domain/outcome.ts';
import { type Change } from '../change/change.ts';
import { subtract } from '../change/changed-file.ts';
import { type Weakening } from '../change/weakened.ts';
import { countRun, isNameOf, listsAllPassed, namedFailures, passesIn, sourceOf } from './reported-tests.ts';

export interface Compared {
  readonly name: string;
  readonly base: Outcome;
  readonly head: Outcome;
}

/** The lines for `weakened`: what the files show, and what only the reports show. */
export function describeWeakened(
  found: readonly Weakening[],
  checks: readonly Compared[],
  change: Change,
): string[] {
  const failing = checks.flatMap(({ base }) => [
    ...namedFailures(base.inFiles),
    ...namedFailures(base.inOutput),
  ]);
  return [
    ...found.map(({ text, stopped, loosened }) =>
      [...stopped, ...(loosened ? [loosened] : [])].some((test) =>
        failing.some((name) => isNameOf(name, test)),
      )
        ? `${text} It fails on the base.`
        : text,
    ),
    ...checks.flatMap((check) => findMissing(check, found, change)),
  ];
}

/** The tests that fail on the base and pass with the change. */
export function findRepaired(
  { base, head }: Compared,
  found: readonly Weakening[],
  change: Change,
): string[] {
  const source = sourceOf(base);
  const [before, now] = source === undefined ? [] : [base[source], head[source]];
  // Without names, only the counts tell, and a removed test looks like a repaired one.
  if (before === undefined || now === undefined || (found.length > 0 && !listsAllPassed(now))) return [];
  const changed = change.pairs.filter((pair) => pair.before?.tokens.join() !== pair.after?.tokens.join());
  return namedFailures(before).filter(
    (name) =>
      passesIn(now, before, name) &&
      !changed.some((pair) => pair.before !== undefined && isNameOf(name, pair.before)),
  );
}

function findMissing(
  { name, base, head }: Compared,
  found: readonly Weakening[],
  { pairs }: Change,
): string[] {
  const source = sourceOf(base);
  const [before, now] = source === undefined ? [] : [base[source], head[source]];
  const isBroken =
    head.exitCode !== 0 &&
    (head.gap !== undefined || now?.failures.some(({ cause }) => cause !== undefined) !== false);
  if (before === undefined || isBroken || head.isCut || found.some(({ isBroad }) => isBroad)) return [];
  const stopped = found.flatMap((each) => each.stopped);
  if (now !== undefined && listsAllPassed(before) && listsAllPassed(now)) {
    const [old, present] = [before, now].map((tests) =>
      [...(tests.names ?? []), ...namedFailures(tests)].map(ownName),
    );
    const renamed = pairs.filter((pair) => pair.before?.name !== pair.after?.name);
    const explained = [...stopped, ...renamed.flatMap((pair) => pair.before ?? [])];
    const gone = subtract(old ?? [], present ?? []).filter(
      (test) => !explained.some((each) => isNameOf(test, each)),
    );
    const added = subtract(present ?? [], old ?? []).filter(
      (test) => !renamed.some(({ after }) => after && isNameOf(test, after)),
    );
    // A title that is made of data changes with this data.
    return gone.length > added.length
      ? gone.map((test) => `The test "${test}" runs on the base, and not with the change.`)
      : [];
  }
  const [then, left] = [countRun(before), countRun(now)];
  if (left >= then || stopped.length > 0 || (before.isCoarse && now !== undefined)) return [];
  return [
    `The check "${name}" runs ${then} ${then === 1 ? 'test' : 'tests'} on the base, and ${left === 0 ? 'reports none' : left} with the change.`,
  ];
}

/** Without its file, suite and number, which change when a test moves. */
function ownName(reported: string): string {
  return (reported.split(/ [›>] |::/).at(-1) ?? '')
    .replace(/ \((?:line )?\d+\)$/, '')
    .replace(/^\S+\.rs - /, '');
}
