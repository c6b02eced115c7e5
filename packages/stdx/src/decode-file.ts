/** The beginning of a file is enough to recognise UTF-16. */
const SAMPLE_BYTES = 512;

/**
 * The text of a file that a person has saved: UTF-8, UTF-16 as Windows PowerShell writes it, or Windows-1252 as older editors do.
 * Removes the byte order mark, and keeps the line ends.
 */
export function decodeFile(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replace(/^\uFEFF+/, '');
}

export function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | 'windows-1252' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  // Without the mark, most Latin characters have one zero byte, always on the same side.
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  const zeros = (side: number) => sample.filter((byte, at) => byte === 0 && at % 2 === side).length;
  if (bytes.length % 2 === 0 && bytes.length >= 4) {
    if (zeros(0) === 0 && zeros(1) > sample.length / 4) return 'utf-16le';
    if (zeros(1) === 0 && zeros(0) > sample.length / 4) return 'utf-16be';
  }
  // A file with a valid character of several bytes is UTF-8, even if it has a damaged one too.
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  const isDamaged = text.includes('\uFFFD') && new TextEncoder().encode(text).length !== bytes.length;
  return isDamaged && !/[\u0080-\uFFFC]/.test(text) ? 'windows-1252' : 'utf-8';
}

/** The value in a file with one secret. Copying from a web page adds invisible characters around it. */
export function decodeValue(bytes: Uint8Array): string {
  return trimValue(decodeFile(bytes).replaceAll(/\r\n?/g, '\n'));
}

/** Removes white space and zero-width characters at both ends. */
export function trimValue(text: string): string {
  return text.replace(/^[\s\u200B\u2060]+/, '').replace(/(?<![\s\u200B\u2060])[\s\u200B\u2060]+$/, '');
}
