/** Finds words of many languages in the text of an issue, whatever their ending, accents and case are. */
import { type TaskType, type Hint } from '../task-types.ts';

export type Topic = TaskType | Hint;

/**
 * The words of one language by topic, separated by commas. Each entry also finds longer words that begin with it. A hyphen before it
 * finds it inside of words too, a dot after it ends the word, and "…" stands for any short text.
 */
export type Vocabulary = Readonly<Partial<Record<Topic, string>>>;

export interface FoundWord<Of extends string = Topic> {
  readonly topic: Of;
  readonly word: string;
}

/** One entry of a vocabulary. */
interface Term<Of> {
  readonly topic: Of;
  /** What stands before and after each "…", as written and without accents. */
  readonly parts: readonly { readonly written: string; readonly plain: string }[];
  readonly isInner: boolean;
  readonly isWhole: boolean;
}

interface Match<Of> {
  readonly end: number;
  readonly topics: readonly Of[];
}

interface Texts {
  readonly written: string;
  /** The same text without accents. Each character has the same position. */
  readonly plain: string;
}

/** These scripts write no spaces between words, or join short words to the next one. So an entry is found anywhere. */
const JOINED =
  /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Script=Thai}\p{Script=Arabic}\p{Script=Hebrew}]/u;
const LETTER = /[\p{L}\p{M}\p{N}]/u;
const GAP_CHARACTERS_MAX = 40;
/** The terms are indexed by their first characters. */
const KEY_LENGTH = 2;
const NOTHING: Match<never> = { end: 0, topics: [] };

export class WordFinder<Of extends string = Topic> {
  readonly #terms = new Map<string, Term<Of>[]>();

  constructor(languages: readonly Readonly<Partial<Record<Of, string>>>[]) {
    for (const language of languages) {
      for (const [topic, entries] of Object.entries<string | undefined>(language)) {
        for (const entry of entries?.split(/\s*,\s*/) ?? []) this.#add(termOf(topic as Of, entry));
      }
    }
  }

  #add(term: Term<Of>): void {
    const key = (term.parts[0]?.plain ?? '').slice(0, KEY_LENGTH);
    const others = this.#terms.get(key);
    if (others === undefined) this.#terms.set(key, [term]);
    else others.push(term);
  }

  /** The words in the order of the text, which is in lower case. Of overlapping words, the first and longest counts. */
  find(text: string): FoundWord<Of>[] {
    const written = text.replaceAll('ё', 'е');
    const texts = { written, plain: withoutAccents(written) };
    const found: FoundWord<Of>[] = [];
    let isInWord = false;
    for (let at = 0; at < written.length;) {
      const isLetter = LETTER.test(written.charAt(at));
      const { end, topics } = isLetter ? this.#longestAt(texts, at, isInWord) : NOTHING;
      found.push(...topics.map((topic) => ({ topic, word: written.slice(at, end) })));
      at = Math.max(at + 1, end);
      isInWord = isLetter;
    }
    return found;
  }

  #longestAt(texts: Texts, at: number, isInWord: boolean): Match<Of> {
    let longest: Match<Of> = NOTHING;
    for (const keyLength of [1, KEY_LENGTH]) {
      for (const term of this.#terms.get(texts.plain.slice(at, at + keyLength)) ?? []) {
        const end = isInWord && !term.isInner ? undefined : endOf(term, texts, at);
        if (end === undefined || end < longest.end) continue;
        const others = end === longest.end ? longest.topics : [];
        longest = { end, topics: [...new Set([...others, term.topic])] };
      }
    }
    return longest;
  }
}

function termOf<Of>(topic: Of, entry: string): Term<Of> {
  const isJoined = JOINED.test(entry);
  const parts = entry.replace(/^-|\.$/g, '').split(/\s*…\s*/);
  return {
    topic,
    parts: parts.map((part) => {
      const written = part.replace(/\s+/g, ' ');
      return { written, plain: withoutAccents(written) };
    }),
    isInner: isJoined || entry.startsWith('-'),
    isWhole: !isJoined && entry.endsWith('.'),
  };
}

/** The end of the word in which a term ends that begins at `start`. Undefined when the text has another word there. */
function endOf(
  { parts, isWhole }: Term<unknown>,
  { written, plain }: Texts,
  start: number,
): number | undefined {
  let at = start;
  for (const [index, part] of parts.entries()) {
    if (index > 0) at = plain.slice(0, at + GAP_CHARACTERS_MAX).indexOf(part.plain, at);
    if (at === -1 || !plain.startsWith(part.plain, at)) return undefined;
    // People leave accents out. But a letter with another accent makes another word: "não" is no "nào".
    const found = written.slice(at, at + part.plain.length);
    if (found !== part.written && found !== part.plain) return undefined;
    at += part.plain.length;
  }
  if (JOINED.test(plain.charAt(at - 1))) return at;
  let end = at;
  while (end < plain.length && LETTER.test(plain.charAt(end))) end += 1;
  return isWhole && end > at ? undefined : end;
}

const ACCENTS = /[\u0300-\u036f]/g;
const SINGLE_LETTERS: Readonly<Record<string, string>> = {
  ı: 'i',
  ß: 's',
  ł: 'l',
  ø: 'o',
  đ: 'd',
  æ: 'a',
  œ: 'o',
  '’': "'",
  '\n': ' ',
  '\t': ' ',
};

/** Replaces each character by a plain one, never by several. */
function withoutAccents(text: string): string {
  return text.replace(/[^ -~]/g, (character) => {
    const plain =
      SINGLE_LETTERS[character] ?? character.normalize('NFD').replace(ACCENTS, '').normalize('NFC');
    return plain.length === character.length ? plain : character;
  });
}
