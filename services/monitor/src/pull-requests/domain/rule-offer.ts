import { type work } from '@whoosh/contracts';
import { codeBlock } from '@whoosh/pull-request-text';
import { oneLine, visibleCharacters } from '@whoosh/stdx';

/**
 * The line that would make a lasting correction a rule. It stands in a code block of a comment of WHOOSH, where it is no command.
 *
 * @param point what is answered. Only the feedback of people with write access has an author
 */
export function ruleOffer({ rule = '' }: work.Answer, point?: { readonly author: string | null }): string {
  const line = oneLine(visibleCharacters(rule));
  if (line === '' || point?.author == null) return '';
  return `\n\nTo make this a rule for later tasks, comment:\n\n${codeBlock(`@whoosh remember ${line}`)}`;
}
