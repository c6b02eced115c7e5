import { withoutControls } from '@whoosh/stdx';

/** Escapes markup and mentions in text from users. */
export function escape(text: string): string {
  return withoutControls(text)
    .replaceAll(/\n+/g, ' ')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll(/[\\`*_[\]|#~!]/g, (character) => `\\${character}`)
    .replaceAll('@', '@\u200b');
}

export function code(text: string): string {
  return `\`${withoutControls(text).replaceAll(/[`\n|]/g, ' ')}\``;
}
