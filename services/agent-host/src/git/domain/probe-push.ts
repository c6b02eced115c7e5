/** A push in git's pkt-line format (gitprotocol-pack), and the answer to it. */

const LENGTH_DIGITS = 4;

/** Returns the command of a push, which the pack follows. */
export function pushCommand(old: string, next: string, branch: string): Uint8Array {
  const line = `${old} ${next} refs/heads/${branch}\0 report-status side-band-64k`;
  const length = (Buffer.byteLength(line) + LENGTH_DIGITS).toString(16).padStart(LENGTH_DIGITS, '0');
  return Buffer.from(`${length}${line}0000`);
}

/** Returns why the server has rejected the push, in the words that `git push` would print. Undefined when only the expected wrong commit stopped it. */
export function readProbePush(answer: string): string | undefined {
  // eslint-disable-next-line no-control-regex
  const text = answer.replaceAll(/[0-9a-f]{4}[\u0001-\u0003]/g, '');
  const reason = /[0-9a-f]{4}ng refs\/heads\/\S+ (.*)/.exec(text)?.[1];
  // Git has changed these words over time.
  const isExpected = /failed to update ref|incorrect old value|reference does not exist/.test(reason ?? '');
  if (reason === undefined || isExpected) return undefined;
  const printed = text.replaceAll(/[0-9a-f]{4}(?:unpack|ng) .*\n|(?:0000)+$/g, '').trim();
  return `${printed}\n[remote rejected] probe -> branch (${reason})`.trim();
}
