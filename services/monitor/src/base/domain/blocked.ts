/** Work cannot go on until a person acts. The message is Markdown for that person: the cause, and then what to do. */
export class Blocked extends Error {
  override readonly name = 'Blocked';
}

/** Earlier failures often pass by themselves within seconds. */
const FAILURES_UNTIL_REPORT = 3;

/** Whether people must learn of this failure. `failures` counts those before it. */
export function isLasting(error: unknown, { failures }: { readonly failures: number }): boolean {
  return error instanceof Blocked || failures + 1 >= FAILURES_UNTIL_REPORT;
}
