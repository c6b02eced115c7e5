import { type Turn } from './types.ts';

export interface UnpairedTool {
  readonly missing: 'call' | 'result';
  readonly id: string;
  /** The position of the turn that has the other half. */
  readonly index: number;
}

/** Finds a tool result without an earlier call, or a call without a later result. */
export function findUnpairedTool(turns: readonly Turn[]): UnpairedTool | undefined {
  const called = new Set<string>();
  const open = new Map<string, number>();
  for (const [index, { calls, results }] of turns.entries()) {
    for (const id of results) {
      if (!called.has(id)) return { missing: 'call', id, index };
      open.delete(id);
    }
    for (const id of calls) {
      called.add(id);
      open.set(id, index);
    }
  }
  const [first] = open;
  return first && { missing: 'result', id: first[0], index: first[1] };
}

/** Splits generated text in two, so that a client has to join the deltas of a stream. */
export function deltas(text: string): string[] {
  const characters = Array.from(text);
  const middle = Math.ceil(characters.length / 2);
  return [characters.slice(0, middle).join(''), characters.slice(middle).join('')];
}
