/** Renders the lines of a step for `sh -c`. */
import { quote } from '@whoosh/ecosystems';
import { joinLines } from './lines.ts';
import { type Command, type StepLine } from '../plan/plan.ts';

const FAILED_LINE = /^Command (\d+) of this step failed\.$/gm;

/** After the failure of one group the others go on, and the step fails at its end. */
export function renderLines(lines: readonly StepLine[]): string {
  const groups = renderGroups(lines);
  if (groups.length < 2) return groups.join('');
  return `{ failed=0; ${groups.map((it) => `${it} || failed=1; `).join('')}test $failed = 0; }`;
}

/** Returns a script that does what `run` does. After a failure, its output ends with a sentence for `failedLine`. */
export function tracedRun({ run, lines = [] }: Pick<Command, 'run' | 'lines'>): string {
  if (lines.length < 2) return run;
  const marked = lines.flatMap((line, index) => [
    { ...line, text: `echo ${index + 1} >>"$STEP_TRACE"` },
    line,
  ]);
  return [
    'export STEP_TRACE="$(mktemp || echo /dev/null)"; failed=0 first=',
    ...renderGroups(marked).map(
      (it) => `( ${it} ) || { failed=$?; first=\${first:-$(tail -n 1 "$STEP_TRACE")}; }`,
    ),
    '[ ! -f "$STEP_TRACE" ] || rm "$STEP_TRACE"',
    String.raw`[ -z "$first" ] || printf '\nCommand %s of this step failed.\n' "$first" >&2`,
    'exit $failed',
  ].join('\n');
}

/** Returns the index of the first line that has failed in a run of `tracedRun`. */
export function failedLine(output: string): number | undefined {
  const number = [...output.matchAll(FAILED_LINE)].at(-1)?.[1];
  return number === undefined ? undefined : Number(number) - 1;
}

/** Returns a line whose prelude enters its folder, so that other lines can follow from it. */
export function asScriptLine(line: StepLine): StepLine {
  if (line.origin !== 'manifest') return line;
  return { ...line, origin: 'script', prelude: line.folder ? [`cd ${quote(line.folder)}`] : [] };
}

function renderGroups(lines: readonly StepLine[]): string[] {
  const groups = [...Map.groupBy(lines, ({ group }) => group).values()];
  return groups.map((group) => {
    const { origin, folder } = group[0] ?? {};
    if (origin !== 'manifest') return groups.length === 1 ? joinLines(group) : `( ${joinLines(group)} )`;
    const line = group.map(({ text }) => text).join(' && ');
    return folder ? `(cd ${quote(folder)} && ${line})` : line;
  });
}
