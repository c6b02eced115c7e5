/** What the author of a comment says, and to whom. Quotes and code repeat somebody else's words. */
import MarkdownIt from 'markdown-it';

/** Everybody who may comment can choose a text, and parsing it takes several hundred times its size in memory. */
const PARSED_CHARACTERS_MAX = 256 * 1024;
/** The tests for a greeting or a word of thanks read no more than this. */
const SHORT_CHARACTERS_MAX = 500;
// Quotes are found line by line: people often answer directly below one, which Markdown would count as part of it.
const parser = new MarkdownIt('zero').enable(['fence', 'code', 'list', 'heading', 'backticks']);

/** As for Gitea, a name that opens quotation marks is no mention. */
const MENTION = /(?<![\w@/."“„«])@([\w.-]+)/g;
/** `@scope/name` is a package. */
const OPENS_WITH_NAME =
  /^(?:(?:hi|hey|hello|cc|fyi|ping|thanks|thank you|ok|yes|no|sorry)\b[\s,:!]*)?@[\w.-]+(?![\w./-])/i;
/** "…, @ada?" speaks to her, and "as suggested by @ada" does not. */
const ENDS_WITH_NAME = /(?<!\b(?:by|of|to|with|like|from|for|as|cc|and|use|add|ask)) @[\w.-]+[\s?!]*$/i;
const PRAISE =
  /\b(?:lgtm|thanks?(?: you| a lot| again)?|many thanks|thx|ty|cheers|(?:this |it )?looks? (?:good|great|fine)(?: to me)?(?: now)?|(?:good|great|nice) (?:job|work)|well done|(?:very |all )?good|excellent|great|nice|perfect|awesome|approved|ship it|merging(?: now)?)\b|:(?:tada|rocket|heart|pray):|[🎉🚀🙏❤😊]/giu;
const CONSENT = /\+1|:\+1:|:thumbsup:|👍/gu;
const POINTS_BACK =
  /\b(?:above|previous|earlier|discuss\w*|said|suggest\w*|agreed|go ahead|do (?:that|this|it|so))\b|[\^☝]/iu;

/** The prose of a comment, with a backtick in place of each piece of code. Of a huge text, it reads the beginning and the end. */
export function ownWords(body: string): string {
  if (body.length > PARSED_CHARACTERS_MAX) {
    const half = PARSED_CHARACTERS_MAX / 2;
    // The middle can open a code block, so only what follows the last fence is certain to be prose.
    const end =
      body
        .slice(-half)
        .split(/^(?:```|~~~).*$/m)
        .at(-1) ?? '';
    return `${ownWords(body.slice(0, half))}\n${ownWords(end.slice(end.indexOf('\n') + 1))}`;
  }
  return parser
    .parse(body, {})
    .flatMap(({ type, children }) => {
      if (type === 'fence' || type === 'code_block') return '`';
      return children?.map((child) => (child.type === 'text' ? child.content : '`')).join('') ?? [];
    })
    .join('\n')
    .replaceAll(/<!--[\s\S]*?(-->|$)/g, '')
    .replaceAll(/<(blockquote|pre|code)>[\s\S]*?(<\/\1>|$)/gi, (text, _, end) => (end === '' ? text : '`'))
    .split('\n')
    .filter((line) => !line.trimStart().startsWith('>'))
    .join('\n')
    .trim();
}

/** Whether a text mentions one of the names, outside of quotes and code. */
export function mentions(body: string, names: readonly string[]): boolean {
  const lower = body.toLowerCase();
  const wanted = names.map((name) => name.toLowerCase()).filter((name) => lower.includes(`@${name}`));
  if (wanted.length === 0) return false;
  return Array.from(ownWords(body).matchAll(MENTION)).some(([, name = '']) =>
    wanted.includes(name.replace(/(?<![.-])[.-]+$/, '').toLowerCase()),
  );
}

/** Whether words that do not mention WHOOSH speak to somebody else: they begin with a name, or their only sentence ends with one. */
export function addressesOthers(words: string): boolean {
  if (OPENS_WITH_NAME.test(words.slice(0, SHORT_CHARACTERS_MAX))) return true;
  return words.length <= SHORT_CHARACTERS_MAX && !/[.?!]\s|\n/.test(words) && ENDS_WITH_NAME.test(words);
}

/** @param isReply a thumb below a finding asks for its fix, and is no mere praise */
export function isOnlyPraise(words: string, isReply: boolean): boolean {
  if (words.length > SHORT_CHARACTERS_MAX) return false;
  const text = words.replaceAll(MENTION, '');
  const rest = (isReply ? text : text.replaceAll(CONSENT, '')).replaceAll(PRAISE, '');
  return rest !== text && /^[\s,.!:;)\p{Emoji_Modifier}\p{Mark}-]*$/u.test(rest);
}

/** Whether a mention makes sense only together with the comments before it. */
export function pointsBack(words: string): boolean {
  return POINTS_BACK.test(words) || !/\p{L}/u.test(words.replaceAll(MENTION, '').replace(/please/i, ''));
}
