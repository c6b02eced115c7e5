/** The failing steps of a CI job: what the agent reads of them, and whether two jobs have failed in the same way. */
import { maskSecrets, truncateAfter, withoutControls } from '@whoosh/stdx';
import { comparableLine, RUNNER_NOISE, STEP_BEGINS, STEP_FAILED } from './log-lines.ts';
import { type Line, lineOf, LogPart } from './log-part.ts';

/** Further steps can fail after the first, when they are marked `if: always()`. */
const FAILED_STEPS_MAX = 4;
const LINE_CHARACTERS_MAX = 500;
/** A program can fail without any known word for it, so the last lines of a step are compared too. */
const LAST_LINES_COMPARED = 3;
const GAP = '[…]';
const KEY_BEGINS = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
const KEY_GOES_ON = /^\s*(?:[\w+/=]+|[\w-]+: .*|)\s*$/;
const CREDENTIALS =
  /(?<=:\/\/[^\s/:@]{0,100}:)[^\s/@]+(?=@)|(?<=\bAuthorization: ?(?:Bearer|Basic|token) )\S+/gi;
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export class JobLog {
  readonly #secrets: readonly string[];
  readonly #whole = new LogPart();
  readonly #failed: LogPart[] = [];
  #step = new LogPart();
  #lines = 0;
  #isInKey = false;

  /** @param secrets what to mask besides the known forms of keys and tokens */
  constructor(secrets: readonly string[]) {
    this.#secrets = secrets;
  }

  add(raw: string): void {
    // A carriage return becomes a line break.
    for (const text of withoutControls(raw).split('\n')) this.#addLine(text.trimEnd());
  }

  /** At most `charactersMax` long. The lines that report errors come first when not all fit. */
  excerpt(charactersMax: number): string {
    const chosen = new Map<number, string>();
    const ranks = this.#parts().map((part) => part.ranked());
    let left = charactersMax;
    for (const rank of ranks[0]?.keys() ?? [])
      for (const { index, text } of ranks.flatMap((lists) => lists[rank] ?? [])) {
        const gaps = 1 - Number(chosen.has(index - 1)) - Number(chosen.has(index + 1));
        const size = text.length + 1 + gaps * (GAP.length + 1);
        if (chosen.has(index) || size > left) continue;
        chosen.set(index, text);
        left -= size;
      }
    return [...chosen]
      .toSorted(([a], [b]) => a - b)
      .flatMap(([index, text]) => (index === 0 || chosen.has(index - 1) ? [text] : [GAP, text]))
      .join('\n');
  }

  /** False when this log has a failure that the other one lacks, and when it has too many to tell. */
  failsOnlyAs(other: JobLog): boolean {
    const theirs = other.#parts();
    const countOf = (error: string) => Math.max(...theirs.map((part) => part.errors?.get(error) ?? 0));
    return this.#parts().every(({ errors, tail }) => {
      if (errors === undefined || [...errors].some(([error, count]) => count > countOf(error))) return false;
      // Without an error line, a number can be all that tells two failures apart.
      const shapeOf = ({ text, kind }: Line): string => {
        const comparable = comparableLine(text).text;
        return errors.size > 0 || kind === 'summary' ? comparable.replaceAll(/\d+/g, '') : comparable;
      };
      const known = new Set(theirs.flatMap((part) => part.tail.map(shapeOf)));
      const last = tail.filter(({ kind }) => kind === 'plain' || kind === 'hint').slice(-LAST_LINES_COMPARED);
      return [...last, ...tail.filter(({ text }) => STEP_FAILED.test(text))].every((line) =>
        known.has(shapeOf(line)),
      );
    });
  }

  /** Without the runner's mark of a failed step, the whole log counts. */
  #parts(): LogPart[] {
    return this.#failed.length > 0 ? this.#failed : [this.#whole];
  }

  #addLine(text: string): void {
    this.#isInKey &&= KEY_GOES_ON.test(text);
    if (this.#isInKey || RUNNER_NOISE.test(text)) return;
    this.#isInKey = KEY_BEGINS.test(text);
    // A cut secret would have no known form.
    const masked = maskSecrets(text, this.#secrets).replaceAll(CREDENTIALS, '••••');
    const short = truncateAfter(masked, LINE_CHARACTERS_MAX);
    // The copy is well-formed. A mere slice would also keep the whole piece of the response in memory.
    const line = lineOf(this.#lines++, decoder.decode(encoder.encode(short)));
    if (this.#failed.length === 0) this.#whole.add(line);
    if (STEP_BEGINS.test(text)) this.#step = new LogPart();
    this.#step.add(line);
    if (!STEP_FAILED.test(text)) return;
    if (this.#failed.length < FAILED_STEPS_MAX) this.#failed.push(this.#step);
    this.#step = new LogPart();
  }
}
