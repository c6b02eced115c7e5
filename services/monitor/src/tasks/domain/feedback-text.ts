/** How much of a text is stored and sent. An agent gets the whole text; lists have a short form. */
import { work } from '@whoosh/contracts';
import { truncateUtf8, withoutControls } from '@whoosh/stdx';

/** As JSON, such a text still fits into one message of the bus. */
export const FEEDBACK_BYTES_MAX = 1_536 * 1024;
const LEFT_OUT = '\n\n[The middle of this text is left out.]\n\n';

/** `whole` is null when `short` is the whole text. */
export function storedText(body: string): { readonly short: string; readonly whole: string | null } {
  const text = withoutControls(body);
  if (text.length <= work.FEEDBACK_CHARACTERS_MAX) return { short: text, whole: null };
  const short = withoutMiddle(text, work.FEEDBACK_CHARACTERS_MAX);
  if (!isTooLong(text)) return { short, whole: text };
  const end = text.slice(-work.FEEDBACK_CHARACTERS_MAX).toWellFormed();
  // A character has at most three bytes per unit.
  const beginning = truncateUtf8(text, FEEDBACK_BYTES_MAX - 3 * end.length - LEFT_OUT.length).text;
  return { short, whole: `${beginning}${LEFT_OUT}${end}` };
}

export function isTooLong(body: string): boolean {
  return truncateUtf8(body, FEEDBACK_BYTES_MAX).truncated;
}

/** Keeps the end too, because people write their request below a long log. */
export function withoutMiddle(text: string, charactersMax: number): string {
  const half = Math.floor((charactersMax - LEFT_OUT.length) / 2);
  return `${text.slice(0, half)}${LEFT_OUT}${text.slice(-half)}`.toWellFormed();
}
