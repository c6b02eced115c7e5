import { work } from '@whoosh/contracts';
import { newLfsObjects } from '../git/lfs.ts';
import { type WorkRepository } from '../git/work-repository.ts';

/** A comment would change or hide these: control characters such as CR, bytes that are not UTF-8, and the markers of the monitor. */
const FRAGILE = /(?![\t\n])[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\uFFFD]|<!-- (?:whoosh|checks)/u;

export interface Suggestion {
  readonly diff: string;
  readonly notices: readonly string[];
}

/** Returns the change as a diff for a comment, or why it cannot be one. Undefined when nothing has changed. */
export async function suggest(
  repository: WorkRepository,
  from: string,
  to: string,
): Promise<Suggestion | string | undefined> {
  if ((await newLfsObjects(repository, to, [from])).length > 0)
    return 'The change cannot be shown as a diff, because it has files of Git LFS.';
  const text = await repository.patch(from, to);
  if (text === '') return undefined;
  const isFragile = FRAGILE.test(text);
  const encoded = isFragile ? filesOf(await repository.patch(from, to, { isEncoded: true })) : [];
  const diff = filesOf(text)
    .map((file, index) => (FRAGILE.test(file) ? encoded[index] : file))
    .join('');
  if (diff.length > work.SUGGESTION_CHARACTERS_MAX)
    return `The change cannot be shown as a diff, because it has ${diff.length} characters, and the limit is ${work.SUGGESTION_CHARACTERS_MAX}. Ask for a smaller part.`;
  const notice =
    'Some files of the diff are encoded, because a comment would change their line ends or special characters. Apply it to read them.';
  return { diff, notices: isFragile ? [notice] : [] };
}

function filesOf(diff: string): string[] {
  return diff.split(/(?<=\n)(?=diff --git )/);
}
