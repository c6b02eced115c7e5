/** What ASCII text in UTF-16 looks like after it was decoded as UTF-8. Windows PowerShell writes such files. */
// oxlint-disable-next-line no-control-regex
const UTF_16 = /^\uFFFD\uFFFD(?:(?:[\x01-\x7F]\0)*|(?:\0[\x01-\x7F])*)$/;

/** Removes what editors add to a file: the byte order mark, carriage returns and the zero bytes of UTF-16. */
export function cleanFile(text: string): string {
  const narrow = UTF_16.test(text) ? text.slice(2).replaceAll('\0', '') : text;
  return narrow.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n');
}
