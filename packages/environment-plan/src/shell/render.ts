/** Renders the lines of a step for `sh -c` in the root of the checkout, and for people. */
import { quote } from '@whoosh/ecosystems';
import { firstUnits, oneLine, truncate } from '@whoosh/stdx';
import { type Command, type Line, type StepLine } from '../plan/plan.ts';

export const NAME_CHARACTERS_MAX = 80;
/** Matches what only bash understands, such as `[[`, `<(…)`, `{a,b}` and `${NAME/a/b}`. */
const BASH =
  /\[\[|[<>=]\(|<<<|&>|\|&|\$'|\{[^\s{}]*(?:,|\.\.)[^\s{}]*\}|\$\{\w+[/^,[]|\$\{\w+:\d| == |(?:^|[\s(])(?:source|pushd|popd|shopt|declare|mapfile|function|time|echo -e) |\bset .*pipefail|\$RANDOM|\$PIPESTATUS|(?<!\$)\(\(/;
const QUOTED = /\\["']|'[^']*'|"(?:\\[^]|[^"\\])*"/g;
/** The folders of CI, which a value may name although the shell does not expand it otherwise. */
export const CI_FOLDER = /\$\{(GITHUB_WORKSPACE|RUNNER_TEMP)\}/g;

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

/** Joins lines with `&&`. Neighbours share one shell while each only adds to the prelude of the one before it. */
function joinLines(lines: readonly Line[]): string {
  const shells: { prelude: readonly string[]; texts: string[]; needsErrexit: boolean }[] = [];
  for (const line of lines) {
    const prelude = [...Object.entries(line.env).map(exportLine), ...line.prelude];
    const { needsErrexit = false } = line;
    const last = shells.at(-1);
    if (last?.prelude.every((text, index) => prelude[index] === text)) {
      last.texts.push(...prelude.slice(last.prelude.length), line.text);
      last.prelude = prelude;
      last.needsErrexit ||= needsErrexit;
    } else shells.push({ prelude, texts: [...prelude, line.text], needsErrexit });
  }
  return shells
    .map(({ texts, needsErrexit }, index) => {
      const script = texts.join(' && ');
      const isBash = BASH.test(script.replaceAll(QUOTED, (text) => (/^"[^]*\$/.test(text) ? text : "''")));
      // A shell ignores `set -e` after `!`, and anywhere to the left of `&&`, also in a subshell.
      if (needsErrexit)
        return `${isBash ? 'bash' : 'sh'} -ec ${quote(texts.map((it) => (it.startsWith('! ') ? `${it} || exit` : it)).join('\n'))}`;
      if (isBash) return `bash -c ${quote(script)}`;
      return index === shells.length - 1 ? script : `( ${script} )`;
    })
    .join(' && ');
}

export function exportLine([name, value]: readonly [string, string]): string {
  return `export ${name}=${quote(value).replaceAll(CI_FOLDER, `'"$&"'`)}`;
}

/** The line as people read it, such as `npm test (web)`. */
export function describeLine(
  { text, folder }: Pick<Line, 'text' | 'folder'>,
  max = NAME_CHARACTERS_MAX,
): string {
  const line = truncate(oneLine(asWritten(text)), max);
  return `${line}${folder ? ` (${firstUnits(folder, max)})` : ''}`;
}

/** Returns `./mvnw test` for the line that falls back from the wrapper to the installed tool. */
export function asWritten(text: string): string {
  return text.replace(/^"\$\((\S+) --version .*?\)"/, '$1');
}
