/** Browsers draw nothing for these. The escape character stays, because pasted logs have it. */
const INVISIBLE = String.raw`[[\p{Default_Ignorable_Code_Point}\p{Cc}\uFFF9-\uFFFB]--[\t\n\r\x1B]]`;
/** Invisible characters that change how their neighbours look: in an emoji, a variant of an ideograph, and scripts that join letters. */
const SHAPING = String.raw`(?=\p{Emoji})\p{RGI_Emoji}|\p{Extended_Pictographic}[\uFE0E\uFE0F]|\p{Ideographic}\p{Variation_Selector}|[[\p{Lo}\p{M}]--\p{Default_Ignorable_Code_Point}][\u200C\u200D]`;
const ANY = new RegExp(INVISIBLE, 'v');
const EACH = new RegExp(`(${SHAPING})|${INVISIBLE}`, 'gv');

/** What people see of a text without markup, such as a title. */
export function visibleCharacters(text: string): string {
  return ANY.test(text) ? text.replaceAll(EACH, '$1') : text;
}
