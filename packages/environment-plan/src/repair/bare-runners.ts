/** Offers the commands inside of a script or target, for a wrapper that fails before it reaches its runner. */
import { installsAndTests } from '@whoosh/ecosystems';
import { checksNothing, isBuild, needsDocker, roleOf, startsRunner } from '../facts/ci/translate/roles.ts';
import { asScriptLine, describeLine } from '../shell/render.ts';
import { withoutContainerManagement } from '../facts/ci/translate/container-wrapper.ts';
import { type Draft, type DraftCheck, replaceCheck } from '../merge/draft.ts';
import { type LeftOut } from '../plan/plan.ts';
import { type ReachedCommand, reachLine } from '../shell/reach.ts';
import { unwrapLine } from '../shell/unwrap.ts';
import { type ChoiceContext } from './choices.ts';

export function chooseRunners(start: Draft, context: ChoiceContext): Draft {
  return start.checks.reduce((draft, check) => chooseRunner(draft, check, context), start);
}

/**
 * The commands before the runner no longer stop it. Linters and builds among them become checks of their own. Any other one is still tried, and
 * because its result is lost, it waits for CI.
 */
function chooseRunner(draft: Draft, check: DraftCheck, { facts, choices }: ChoiceContext): Draft {
  const { folderAt } = facts.view;
  const wrapper = check.lines.at(-1);
  if (wrapper === undefined || check.isLinter) return draft;
  const wrapsRunner = (reached: readonly ReachedCommand[]): boolean =>
    startsRunner(reached) && !installsAndTests(reached[0]?.bare ?? '');
  const isForServers = draft.servers.length > 0 && needsDocker(reachLine(wrapper, folderAt));
  const inner = isForServers
    ? unwrapLine(asScriptLine(wrapper), folderAt, needsDocker, withoutContainerManagement)
    : unwrapLine(asScriptLine(wrapper), folderAt, wrapsRunner);
  const read = (inner?.lines ?? []).map((line) => ({ line, reached: reachLine(line, folderAt) }));
  const at = read.findIndex(({ reached }) => roleOf(reached) === 'tests');
  const [runner, { file }] = [read[at]?.line, wrapper];
  if (runner === undefined || (at === 0 && !isForServers)) return draft;
  if (!choices.replaces(wrapper, 'bare_runner', runner.text, 'checks')) return draft;

  const before = read.slice(0, at);
  const own = before.filter(({ reached }) => roleOf(reached) === 'lint' || isBuild(reached));
  const tried = before.filter(({ reached }) => roleOf(reached) !== 'lint' || isBuild(reached));
  const lost = before
    .filter((it) => !own.includes(it) && !it.reached.every(checksNothing))
    .map((it) => it.line);
  const lines = [
    ...check.lines.slice(0, -1),
    ...tried.map(({ line }) => ({ ...line, text: `{ ( ${line.text} ) || true; }`, role: 'setup' as const })),
    ...read.slice(at).map(({ line }) => line),
  ];
  const linters = own.map(({ line }): DraftCheck => ({
    ...check,
    name: describeLine(line),
    lines: [{ ...line, role: 'lint' }],
    reports: [],
    isLinter: true,
    resetsServers: false,
  }));
  const named = lost.map(({ text }): LeftOut => ({ text, file, reason: 'repaired', role: 'tests' }));
  return {
    ...replaceCheck(draft, check, [{ ...check, name: describeLine(runner), lines }, ...linters]),
    leftOut: [...draft.leftOut, ...named],
  };
}
