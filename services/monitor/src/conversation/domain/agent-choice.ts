/** How a person chooses the agent of one issue: the label `agent:codex`, or the line `@whoosh use codex`. */
import { mentions, ownWords } from './own-words.ts';

const LINE = /^(@[\w.-]*\w)[,:]?\s+use\s+`?([a-z][a-z0-9-]{0,31})`?[.!]?$/i;
const LINE_CHARACTERS_MAX = 300;
/** With a slash, Gitea lets an issue have only one of them. */
const LABEL = /^agent\s*[:/]\s*(.+)$/i;

/** The names in such lines, outside of quotes and code. One that the operator does not offer is an ordinary request: "@whoosh use generics". */
export function namesInLines(body: string, names: readonly string[]): string[] {
  if (!/\buse\b/i.test(body) || !mentions(body, names)) return [];
  return ownWords(body.replaceAll(/\buse `([\w-]{1,32})`/gi, 'use $1'))
    .split('\n')
    .flatMap((line) => {
      const [, to = '', name = ''] = (line.length <= LINE_CHARACTERS_MAX && LINE.exec(line.trim())) || [];
      return mentions(to, names) ? name.toLowerCase() : [];
    });
}

/** Keeps the mention of the line, so that the rest is still for WHOOSH. */
export function withoutChoice(body: string, agent: string): string {
  const strip = (line: string): string => {
    const [, to = line, name] = (line.length <= LINE_CHARACTERS_MAX && LINE.exec(line.trim())) || [];
    return name?.toLowerCase() === agent ? to : line;
  };
  return body.split('\n').map(strip).join('\n');
}

export function namesInLabels(labels: readonly string[]): string[] {
  return [...new Set(labels.flatMap((label) => LABEL.exec(label.trim())?.[1]?.toLowerCase() ?? []))];
}
