/** The command `@whoosh remember TEXT`. */
import { visibleMarkdown } from '@whoosh/stdx';
import { isOnlyPraise, mentions, ownWords } from './own-words.ts';

const LINE = /^ {0,3}(@[\w.-]*\w)[,:]?[ \t]+remember(?::|[ \t]|$)(.*)$/i;
const PLACEHOLDER = /^whoosh-rule-(\d+)$/gm;

export interface Remembered {
  /** The text of each command, with its code. */
  readonly rules: readonly string[];
  /** The comment without these lines. */
  readonly rest: string;
}

/** A command is a whole line, outside of quotes and code. "@whoosh remember why we did this?" is a question. */
export function readRemembered(body: string, names: readonly string[]): Remembered {
  if (!/remember/i.test(body)) return { rules: [], rest: body };
  const lines = visibleMarkdown(body).split(/\r?\n/);
  const texts = lines.map((line) => {
    const [, to = '', text = ''] = LINE.exec(line) ?? [];
    return mentions(to, names) && !text.trimEnd().endsWith('?') ? text.trim() : undefined;
  });
  // `ownWords` drops code, so it only tells which of the lines are prose.
  const prose = ownWords(
    lines.map((line, at) => (texts[at] === undefined ? line : `whoosh-rule-${at}`)).join('\n'),
  );
  const places = new Set([...prose.matchAll(PLACEHOLDER)].map(([, at]) => Number(at)));
  const rules = texts.flatMap((text, at) => (text !== undefined && places.has(at) ? text : []));
  if (rules.length === 0) return { rules, rest: body };
  return {
    rules,
    rest: lines
      .filter((_, at) => !places.has(at))
      .join('\n')
      .trim(),
  };
}

/** A quote of the offer, or a word of thanks, must not cost a round. */
export function saysMore(rest: string): boolean {
  const words = ownWords(rest);
  return words !== '' && !isOnlyPraise(words, false);
}
