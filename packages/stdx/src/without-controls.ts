/** Colors and cursor movements; titles and links, which end with BEL or ST; then all other sequences of a terminal. */
const ESCAPE_SEQUENCE =
  // oxlint-disable-next-line no-control-regex -- these are what it removes
  /(?:\u001b\[|\u009b)[0-?]*[ -/]*[@-~]|\u001b[\]PX^_][^\u0007\u001b\n]*(?:\u0007|\u001b\\)|\u001b[ -/]*[0-~]/g;
/** With the characters that reverse the direction of a text, because they can make code look like other code. */
// oxlint-disable-next-line no-control-regex -- these are what it removes
const CONTROL = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

/** Removes escape sequences and control characters. Tabs stay, and each line ends with a line feed. */
export function withoutControls(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n').replaceAll(ESCAPE_SEQUENCE, '').replaceAll(CONTROL, '');
}
