import { type tasks } from '@whoosh/contracts';

/** One cause for which a pull request stays a draft. The text can follow the word "because". */
export interface Hold {
  readonly cause: tasks.DraftCause;
  readonly text: string;
}

export function hold(cause: tasks.DraftCause, text: string): Hold[] {
  return [{ cause, text }];
}
