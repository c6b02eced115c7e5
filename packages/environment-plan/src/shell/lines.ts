/** Writes the statements of workflows as lines for `sh -c` in the root of the checkout. */
import { quote } from '@whoosh/ecosystems';
import { firstUnits, oneLine, truncate } from '@whoosh/stdx';

type Texts = Readonly<Record<string, string>>;

/** One statement, with all that it needs of its step. */
export interface Line {
  readonly text: string;
  readonly file: string;
  /** Undefined when it is outside of the repository, or known only at run time. */
  readonly folder: string | undefined;
  readonly env: Texts;
  /** The earlier statements that have changed its shell, such as `cd web`. */
  readonly prelude: readonly string[];
  /** Whether a failure inside of it counts only with `set -e`. */
  readonly needsErrexit?: boolean;
  /** The wrapper in whose place it runs. */
  readonly startedBy?: string;
  /** A detected check has this, when it runs in place of the tests of a job. */
  readonly detected?: { readonly name: string; readonly reports: readonly string[] };
}

/** Matches what only bash understands, such as `[[`, `<(…)`, `{a,b}` and `${NAME/a/b}`. */
const BASH =
  /\[\[|[<>=]\(|<<<|&>|\|&|\$'|\{[^\s{}]*(?:,|\.\.)[^\s{}]*\}|\$\{\w+[/^,[]|\$\{\w+:\d| == |(?:^|[\s(])(?:source|pushd|popd|shopt|declare|mapfile|function|time|echo -e) |\bset .*pipefail|\$RANDOM|\$PIPESTATUS|(?<!\$)\(\(/;
/** The folders of CI, which a value may name although the shell does not expand it otherwise. */
export const CI_FOLDER = /\$\{(GITHUB_WORKSPACE|RUNNER_TEMP)\}/g;

/**
 * Joins lines with `&&`. Neighbours share one shell while each only adds to the prelude of the one before it.
 *
 * @param common the variables that all commands get from the environment plan
 */
export function joinLines(lines: readonly Line[], common: Texts): string {
  const shells: { prelude: readonly string[]; texts: string[]; needsErrexit: boolean }[] = [];
  for (const line of lines) {
    const own = Object.entries(line.env).filter(([name, value]) => common[name] !== value);
    const prelude = [...own.map(exportLine), ...line.prelude];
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
      const isBash = BASH.test(script.replaceAll(/'[^']*'|"[^"$]*"/g, "''"));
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
export function describeLine({ text, folder }: Pick<Line, 'text' | 'folder'>, max: number): string {
  const line = truncate(oneLine(asWritten(text)), max);
  return `${line}${folder ? ` (${firstUnits(folder, max)})` : ''}`;
}

/** Returns `./mvnw test` for the line that falls back from the wrapper to the installed tool. */
export function asWritten(text: string): string {
  return text.replace(/^"\$\((\S+) --version .*?\)"/, '$1');
}
