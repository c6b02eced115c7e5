const CHARACTERS_MAX = 500;
const CAUSE_CHARACTERS_MAX = 250;
const STEP_CHARACTERS_MAX = 4_000;
const GAP = '…';
/** What npm, Maven and Yarn put before each line. */
const PREFIX = /^(?:npm (?:error|ERR!)|\[(?:ERROR|INFO)\]|➤ YN\d+:) ?/;
/** Stack frames, general advice, and the path of a log on a machine that the reader does not have. */
const NOISE =
  /^(?:at .*:\d+(?::\d+)?\)?(?: \{)?|[-=*^~]*)$|^(?:A complete log of this run|Run "npm help|info Visit https:|\[notice\] |note: This (?:error originates from a subprocess|is an issue with the package)|hint: See above|To see the full stack trace|Re-run Maven|For more information about the errors|\[Help \d|\* Try:|> Run with --|> Get more help)/;
const CAUSE =
  /(?<![\w/-])(?:error|fatal|failed|cannot|could not|not found|missing|no matching|conflict\w*)(?![\w/-])|\w(?:Error|Exception):|\bERR_\w+/i;
const WARNING = /^(?:npm |\[)?(?:warn|deprecat)/i;
const USAGE_START = /^usage:/i;
/** An empty or indented line, an option, or a heading. */
const USAGE_LINE = /^(?:$|\s|-|\[[-<]|(?:\w+ )?(?:options|commands|arguments|flags):$|alias(?:es)?: )/i;

/** The lines of a failed command that can tell a person why, for a notice: the last one, the first errors, and then the end. */
export function endOfOutput(output: string): string {
  const lines = tellingLines(withoutUsage(output));
  const last = lines.pop()?.slice(-CHARACTERS_MAX).toWellFormed() ?? '';
  const chosen = new Set(firstCauses(lines, CHARACTERS_MAX - last.length));
  let length = [...chosen, last].join(' ').length;
  for (const line of lines.toReversed().filter((it) => !chosen.has(it))) {
    length += line.length + 1;
    if (length > CHARACTERS_MAX) break;
    chosen.add(line);
  }
  return [...lines.filter((line) => chosen.has(line)), last].join(' ');
}

/** The output of a failed install or setup, without usage texts. Of a long one, it keeps the first errors and the end. */
export function outputWithCause(wholeOutput: string): string {
  const text = withoutUsage(wholeOutput);
  if (text.length <= STEP_CHARACTERS_MAX) return text;
  const at = text.length - STEP_CHARACTERS_MAX + CHARACTERS_MAX + `${GAP}\n`.length;
  const causes = firstCauses(tellingLines(text.slice(0, at)), CHARACTERS_MAX);
  return [...causes, GAP, text.slice(at)].join('\n').toWellFormed();
}

function tellingLines(text: string): string[] {
  const lines = new Set(text.split('\n').map((line) => line.trim()));
  return [...lines].filter((line) => !NOISE.test(line.replace(PREFIX, '').trim()));
}

function firstCauses(lines: readonly string[], charactersMax: number): string[] {
  const causes: string[] = [];
  let left = charactersMax;
  for (const line of lines) {
    if (line.length >= Math.min(left, CAUSE_CHARACTERS_MAX)) continue;
    if (!CAUSE.test(line.replace(PREFIX, '')) || WARNING.test(line)) continue;
    causes.push(line);
    left -= line.length + 1;
  }
  return causes;
}

/** A command that prints nothing else keeps its usage text. */
function withoutUsage(output: string): string {
  let [isUsage, isSynopsis] = [false, false];
  const kept = output.split('\n').filter((line) => {
    const text = line.replace(PREFIX, '');
    isUsage = USAGE_START.test(text) || (isUsage && (isSynopsis || USAGE_LINE.test(text)));
    // npm does not indent the line after this heading.
    isSynopsis = text === 'Usage:';
    return !isUsage;
  });
  return kept.some((line) => line.trim() !== '') ? kept.join('\n') : output;
}
