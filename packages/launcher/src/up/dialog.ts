/** The questions on a terminal. */
import * as clack from '@clack/prompts';
import { CliError } from '@whoosh/cli/error';

/** The exit code of a program that Ctrl-C has ended. */
const INTERRUPTED = 130;

export interface Choice<Value> {
  readonly value: Value;
  readonly label: string;
  readonly hint?: string;
}

export interface Dialog {
  text(message: string, initialValue?: string): Promise<string>;
  secret(message: string): Promise<string>;
  confirm(message: string, initialValue: boolean): Promise<boolean>;
  choose(message: string, choices: readonly Choice<string>[]): Promise<string>;
  say(kind: 'info' | 'success' | 'warn' | 'error', text: string): void;
}

const CHOICES_SHOWN_MAX = 12;

/** Undefined when nobody could see or answer a question. */
export function openDialog(): Dialog | undefined {
  if (!process.stdin.isTTY || !process.stdout.isTTY) return undefined;
  return {
    text: async (message, initialValue = '') => (await answer(clack.text({ message, initialValue }))).trim(),
    secret: async (message) => (await answer(clack.password({ message }))).trim(),
    confirm: (message, initialValue) => answer(clack.confirm({ message, initialValue })),
    async choose(message, choices) {
      const question = { message, options: [...choices], maxItems: CHOICES_SHOWN_MAX };
      if (choices.length <= CHOICES_SHOWN_MAX) return await answer(clack.select(question));
      const validate = (value: unknown) => (value === undefined ? 'Nothing matches.' : undefined);
      return await answer(clack.autocomplete({ ...question, validate }));
    },
    say: (kind, text) => clack.log[kind](text),
  };
}

async function answer<Value>(asked: Promise<Value | typeof clack.CANCEL_SYMBOL>): Promise<Value> {
  const value = await asked;
  if (value === clack.CANCEL_SYMBOL)
    throw new CliError(INTERRUPTED, 'Cancelled. The same command continues here.');
  return value;
}
