const encoder = new TextEncoder();

/** The longest prefix of `text` with at most `bytesMax` bytes of UTF-8. Never splits a code point. */
export function truncateUtf8(text: string, bytesMax: number): { text: string; truncated: boolean } {
  // A code unit has at most three bytes. Most texts are short, and need no buffer.
  if (text.length * 3 <= bytesMax) return { text, truncated: false };
  // encodeInto stops before the first code point that does not fit, and returns how much it read.
  const { read } = encoder.encodeInto(text, new Uint8Array(Math.max(0, Math.floor(bytesMax))));
  if (read === text.length) return { text, truncated: false };
  return { text: text.slice(0, read), truncated: true };
}
