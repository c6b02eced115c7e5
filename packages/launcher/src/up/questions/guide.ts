/** What all questions of `whoosh up` share. A value comes from its flag, or from the user, and passes the same check. */
import { CliError, EXIT } from '@whoosh/cli/error';
import { readValueFile } from '@whoosh/lifecycle/config';
import { type Home } from '../../home/home.ts';
import { messageOf } from '../../run/print-error.ts';
import { type Dialog } from '../dialog.ts';
import { type UpFlags } from '../domain/decisions.ts';
import { type Draft } from '../draft.ts';

export interface Guide {
  readonly home: Home;
  readonly flags: UpFlags;
  readonly draft: Draft;
  /** Undefined: nothing may wait for input. */
  readonly dialog: Dialog | undefined;
  readonly say: Dialog['say'];
}

/** Names the flag in each error of `check`. */
export async function checkFlag<Value>(flag: string, check: () => Value | Promise<Value>): Promise<Value> {
  try {
    return await check();
  } catch (cause) {
    throw new CliError(EXIT.usage, `${flag}: ${messageOf(cause)}`);
  }
}

export function requireDialog({ dialog }: Guide, missing: string): Dialog {
  if (dialog === undefined) throw new CliError(EXIT.usage, missing);
  return dialog;
}

/** Asks until `check` accepts the answer. `ask` gets the rejected one. */
export async function askUntilValid<Value>(
  dialog: Dialog,
  ask: (before: string | undefined) => Promise<string>,
  check: (answer: string) => Value | Promise<Value>,
): Promise<Value> {
  for (let answer: string | undefined; ;) {
    answer = await ask(answer);
    try {
      return await check(answer);
    } catch (cause) {
      dialog.say('error', messageOf(cause));
    }
  }
}

/** No error quotes the value, and none quotes the path: people pass the secret itself by mistake. */
export function readSecretFile(path: string): string {
  try {
    return checkSecret(readValueFile(path));
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === undefined) throw cause;
    // oxlint-disable-next-line preserve-caught-error -- The cause has the path.
    throw new Error(`The file cannot be read (${code}). Name a file with the value, not the value itself.`);
  }
}

export function checkSecret(value: string): string {
  if (value === '') throw new Error('The value is empty.');
  if (!/^[!-~]+$/.test(value))
    throw new Error('The value must be one word, without spaces or special characters.');
  return value;
}
