/** Whether a run of chosen tests can stand for a run of all. Only the reports tell what a runner has made of the names. */
import { type Outcome } from '../../../checks/domain/outcome.ts';
import { namedFailures, sourceOf } from '../../../checks/domain/report-queries.ts';
import { type Choice } from '../change/choose-tests.ts';
import { isNameOf } from './reported-tests.ts';

/** The names of the chosen tests that pass in a run. */
export function passedOf({ tests }: Choice, run: Outcome): string[] {
  const names = run[sourceOf(run) ?? 'inFiles']?.names ?? [];
  return names.filter((name) => tests.some((test) => isNameOf(name, test)));
}

/**
 * The tests of a whole run with the change that a proof is about: the chosen ones, and all that the base lacks. Undefined when one of them
 * fails, or the runner does not name them.
 */
export function testsOfChange(
  choice: Choice,
  head: Outcome,
  base: Outcome | undefined,
): string[] | undefined {
  const source = sourceOf(head);
  const [now, before] = source === undefined ? [] : [head[source], base?.[source]];
  if (now === undefined) return undefined;
  if (namedFailures(now).some((name) => choice.tests.some((test) => isNameOf(name, test)))) return undefined;
  const old = new Set([...(before?.names ?? now.names ?? []), ...namedFailures(before)]);
  const added = base === undefined ? [] : (now.names ?? []).filter((name) => !old.has(name));
  return [...new Set([...passedOf(choice, head), ...added])];
}

/** Whether each of these tests passes in a run that has ended. One that never does may depend on others, or the runner has missed it. */
export function passAlone(names: readonly string[], whole: Outcome, runs: readonly Outcome[]): boolean {
  const source = sourceOf(whole) ?? 'inFiles';
  const passed = new Set(
    runs.filter(({ exitCode }) => exitCode !== null).flatMap((run) => run[source]?.names ?? []),
  );
  return names.every((name) => passed.has(name));
}
