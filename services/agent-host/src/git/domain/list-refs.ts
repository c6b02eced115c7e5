/** The command `ls-refs` of git's protocol version 2 (gitprotocol-v2), and the answer to it. */

const LENGTH_DIGITS = 4;

export function listRefsRequest(refs: readonly string[]): string {
  const prefixes = refs.map((ref) => packet(`ref-prefix ${ref}\n`));
  return `${packet('command=ls-refs\n')}0001${prefixes.join('')}0000`;
}

/** The ids by the full names. Undefined when the text is no complete list. */
export function readListedRefs(answer: string): ReadonlyMap<string, string> | undefined {
  const lines = answer.split('\n');
  if (lines.pop() !== '0000') return undefined;
  const refs = new Map<string, string>();
  for (const line of lines) {
    const [, id, ref] = /^[0-9a-f]{4}([0-9a-f]{40,64}) (\S+)$/.exec(line) ?? [];
    if (id === undefined || ref === undefined) return undefined;
    refs.set(ref, id);
  }
  return refs;
}

function packet(line: string): string {
  return `${(Buffer.byteLength(line) + LENGTH_DIGITS).toString(16).padStart(LENGTH_DIGITS, '0')}${line}`;
}
