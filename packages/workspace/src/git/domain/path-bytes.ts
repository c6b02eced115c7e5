/**
 * Git's paths are bytes, and old repositories have some that are not UTF-8. In such a path, half of a surrogate pair stands for each byte
 * outside of ASCII, as in Python's `surrogateescape`. So git gets the same bytes back.
 */
import { attempt } from '../../isolation/attempt.ts';

const ESCAPE = 0xdc00;
const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Reads paths with NUL between them. */
export function decodePaths(bytes: Uint8Array): string {
  return utf8(bytes) ?? Buffer.from(bytes).toString('latin1').split('\0').map(decodePath).join('\0');
}

function decodePath(latin1: string): string {
  const escaped = () =>
    latin1.replaceAll(/[\u0080-\u00ff]/g, (byte) => String.fromCharCode(ESCAPE + byte.charCodeAt(0)));
  return utf8(Buffer.from(latin1, 'latin1')) ?? escaped();
}

function utf8(bytes: Uint8Array): string | undefined {
  return attempt(() => UTF8.decode(bytes));
}

export function encodePaths(text: string): Uint8Array {
  if (text.isWellFormed()) return Buffer.from(text);
  const parts = text.split(/([\udc80-\udcff])/u);
  return Buffer.concat(
    parts.map((part, index) =>
      index % 2 === 1 ? Buffer.of(part.charCodeAt(0) - ESCAPE) : Buffer.from(part),
    ),
  );
}
