import { INSTALL_OUTPUT } from '@whoosh/ecosystems';

const CHARACTERS_MAX = 500;
const CAUSE_CHARACTERS_MAX = 250;
/** A longer cause keeps this much of its beginning, and of its end. */
const KEPT_CHARACTERS = 120;
const STEP_CHARACTERS_MAX = 4_000;
const GAP = '…';
/** Matches a stack frame such as `at run (/a/main:3:11)`, and a ruler. */
const NOISE = /^(?:at .*:\d+(?::\d+)?\)?(?: \{)?|[-=*^~]*)$/;
/** Matches `fatal: no such file` and `TypeError:`, but not the package `http-error`. */
const CAUSE =
  /(?<![\w/-])(?:error|fatal|failed|cannot|could not|not found|missing|no matching|conflict\w*)(?![\w/-])|\w(?:Error|Exception):|\bERR_\w+/i;
const USAGE_START = /^usage:/i;
/** An empty or indented line, an option, or a heading. */
const USAGE_LINE = /^(?:$|\s|-|\[[-<]|(?:\w+ )?(?:options|commands|arguments|flags):$|alias(?:es)?: )/i;

/**
 * Chooses the lines of a failed command that can tell a person why, for a notice. They get the space in this order: a line about a wrong version
 * of a tool, the last line, the first errors, and the lines before the end.
 */
export function endOfOutput(output: string): string {
  const all = tellingLines(withoutUsage(output));
  const version = findVersionLine(all.slice(0, -1));
  const reserved = version === undefined ? 0 : version.length + 1;
  const last =
    all
      .pop()
      ?.slice(reserved - CHARACTERS_MAX)
      .toWellFormed() ?? '';
  const chosen = new Set(firstCauses(all, CHARACTERS_MAX - last.length));
  const lines = [
    ...new Set(all.map((line) => (chosen.has(withoutMiddle(line)) ? withoutMiddle(line) : line))),
  ];
  let length = [...chosen, last].join(' ').length;
  for (const line of lines.toReversed().filter((it) => !chosen.has(it))) {
    length += line.length + 1;
    if (length > CHARACTERS_MAX) break;
    chosen.add(line);
  }
  return [...lines.filter((line) => chosen.has(line)), last].join(' ');
}

/** The output of a failed install or setup, without usage texts. A long one keeps the first errors and the end. */
export function outputWithCause(wholeOutput: string): string {
  const text = withoutUsage(wholeOutput);
  if (text.length <= STEP_CHARACTERS_MAX) return text;
  const at = text.length - STEP_CHARACTERS_MAX + CHARACTERS_MAX + `${GAP}\n`.length;
  const causes = firstCauses(tellingLines(text.slice(0, at)), CHARACTERS_MAX);
  return [...causes, GAP, text.slice(at)].join('\n').toWellFormed();
}

function tellingLines(text: string): string[] {
  const lines = new Set(text.split('\n').map((line) => line.trim()));
  return [...lines].filter((line) => {
    const text = line.replace(INSTALL_OUTPUT.prefix, '').trim();
    return !NOISE.test(text) && !INSTALL_OUTPUT.noise.test(text);
  });
}

/** Returns the first line which says that a package needs another version of a tool. */
export function findVersionLine(lines: readonly string[]): string | undefined {
  const line = lines.find((it) => INSTALL_OUTPUT.wrongVersion.test(it) && !INSTALL_OUTPUT.warning.test(it));
  return line && withoutMiddle(line);
}

/** A long error, such as one that lists all versions of a package, gets only the space that the short ones leave. */
function firstCauses(lines: readonly string[], charactersMax: number): string[] {
  const errors = lines.filter(
    (line) => CAUSE.test(line.replace(INSTALL_OUTPUT.prefix, '')) && !INSTALL_OUTPUT.warning.test(line),
  );
  const short = errors.filter((line) => line.length < CAUSE_CHARACTERS_MAX);
  const causes: string[] = [];
  let left = charactersMax;
  for (const line of new Set([findVersionLine(lines), ...short, ...errors.map(withoutMiddle)])) {
    if (line === undefined || line.length >= left) continue;
    causes.push(line);
    left -= line.length + 1;
  }
  return causes;
}

function withoutMiddle(line: string): string {
  if (line.length < CAUSE_CHARACTERS_MAX) return line;
  return `${line.slice(0, KEPT_CHARACTERS)}${GAP}${line.slice(-KEPT_CHARACTERS)}`.toWellFormed();
}

/** A command that prints nothing else keeps its usage text. */
function withoutUsage(output: string): string {
  let [isUsage, isSynopsis] = [false, false];
  const kept = output.split('\n').filter((line) => {
    const text = line.replace(INSTALL_OUTPUT.prefix, '');
    isUsage = USAGE_START.test(text) || (isUsage && (isSynopsis || USAGE_LINE.test(text)));
    // Some tools do not indent the line after this heading.
    isSynopsis = text === 'Usage:';
    return !isUsage;
  });
  return kept.some((line) => line.trim() !== '') ? kept.join('\n') : output;
}
