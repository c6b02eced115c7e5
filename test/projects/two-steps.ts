/** Two steps, each of which writes the file that one criterion asks for. */
export const A = { id: 'a', criteria: ['C1'], sh: 'echo a > a.txt' };
export const B = { id: 'b', criteria: ['C2'], sh: 'echo b > b.txt' };
export const CRITERIA = { C1: 'grep -qx a a.txt', C2: 'grep -qx b b.txt' };
