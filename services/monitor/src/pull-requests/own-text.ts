/** Writes the title and text of a pull request, and remembers that they are those of WHOOSH. */
import { type DB } from '@whoosh/db';
import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { sha256Hex } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type DueAttempt, type WorkStore } from '../tasks/work-store.ts';

type Text = Pick<PullRequest, 'title' | 'body'>;

/** False after a person has changed the title or the text. */
export function isOwnText({ textSha256, nextTextSha256 }: DueAttempt, pull: Text): boolean {
  return textSha256 === null || [textSha256, nextTextSha256].includes(digest(pull));
}

export async function writeOwnText(
  { db, work }: { readonly db: Kysely<DB>; readonly work: WorkStore },
  { due, remote }: { readonly due: DueAttempt; readonly remote: ForgeRepository },
  number: number,
  text: Text & { readonly isDraft: boolean },
): Promise<PullRequest> {
  // Before and after: a crash in between must not turn the text into one of a person, and Gitea may shorten the title.
  await work.writingText(db, due, digest(text));
  const edited = await remote.pulls.update(number, text);
  await work.textWritten(db, due, digest(edited));
  return edited;
}

function digest({ title, body }: Text): string {
  return sha256Hex(JSON.stringify([title, body.replaceAll('\r\n', '\n')]));
}
