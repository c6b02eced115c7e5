/** How messages spell a command. The user of make targets has other data than the user of `whoosh`, so a wrong spelling would do harm. */
import { isSourceCheckout } from '../paths.ts';

const MAKE = {
  up: 'make run-dev',
  down: 'make down',
  ps: 'make status',
  logs: 'make logs',
  reset: 'make reset',
  migrate: 'make migrate-version',
} as const;

export type Spelling = 'make' | 'whoosh' | 'sample';

let spelling: Spelling = isSourceCheckout ? 'make' : 'whoosh';

export function useSpelling(chosen: Spelling): void {
  spelling = chosen;
}

/** Returns the command in backticks. */
export function commandLine(name: keyof typeof MAKE): string {
  if (spelling === 'make') return `\`${MAKE[name]}\``;
  const words = name === 'migrate' ? 'migrate version' : name;
  return `\`whoosh ${words}${spelling === 'sample' ? ' --sample' : ''}\``;
}

/** Returns a flag of `whoosh`, or the variable of make that has the same effect. */
export function flagOrVariable(flag: string, variable: string): string {
  return spelling === 'make' ? variable : flag;
}
