const CHARACTERS_MAX = 500;
/** Stack frames, and the path of a log on a machine that the reader does not have. */
const NOISE = /^(?:npm (?:error|ERR!))?\s*(?:at .*:\d+(?::\d+)?\)?(?: \{)?|A complete log of this run .*)?$/;

/** The last whole lines of a failed command that can tell a person why, for a notice. */
export function endOfOutput(output: string): string {
  const lines = [...new Set(output.split('\n').map((line) => line.trim()))].filter(
    (line) => !NOISE.test(line),
  );
  let end = lines.pop()?.slice(-CHARACTERS_MAX).toWellFormed() ?? '';
  for (const line of lines.toReversed()) {
    if (line.length + end.length >= CHARACTERS_MAX) break;
    end = `${line} ${end}`;
  }
  return end;
}
