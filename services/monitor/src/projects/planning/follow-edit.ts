/** Edits of a brief. Gitea does not tell who has edited a text, but only its author and users with write access can. */
import { type UserComment } from '../../conversation/domain/user-comment.ts';
import { toContent } from '../../tasks/issue-content.ts';
import { readBriefText } from '../brief-text.ts';
import { addReviewItem } from './add-review-item.ts';
import { describeEdit, textDigest } from './domain/brief-edit.ts';
import { NOT_ADOPTED, NOTHING_TO_ADOPT, untrustedEditText } from './domain/replies.ts';
import { reply, type Run } from './run.ts';
import { saveEditedText } from './store.ts';
import { hiddenOrderComment, visibleOrder } from '../../tasks/domain/hidden-text.ts';

export async function followEdit(run: Run): Promise<void> {
  const { access, db, due, record, remote, task } = run;
  const digest = textDigest(task);
  if (digest === record.state.judgedText) return;
  const hidden = hiddenOrderComment(task);
  if (hidden !== undefined) await run.comments.ensure(due, hidden);
  if (textDigest(visibleOrder(task)) === textDigest(await readBriefText(db, due)))
    return record.change({ judgedText: digest, untrustedEdit: null });
  const refusal = task.author === null ? 'unknown_user' : await access.refusalOf(due.giteaId, task.author);
  // WHOOSH's own user is the author of a brief that was created through its API.
  if (refusal === undefined || refusal === 'own_user') return adopt(run, null);
  const afterComment = Math.max(0, ...(await remote.issues.listComments(due.issue)).map(({ id }) => id));
  // All edits until the next adoption share a comment, so that an author cannot make WHOOSH write many.
  await reply(run, null, `plan_edit_${record.state.edits}`, untrustedEditText(task.author));
  await record.change({ judgedText: digest, untrustedEdit: { digest, afterComment } });
}

/** Handles the command of a user with write access. It counts only for a text that the monitor had read before it. */
export async function adoptEdit(run: Run, { id, author, createdAt, updatedAt }: UserComment): Promise<void> {
  const { untrustedEdit: edit, adoptedBy } = run.record.state;
  if (adoptedBy === id) return;
  if (edit !== null && id > edit.afterComment && updatedAt <= createdAt && (await isPresentText(run)))
    return adopt(run, { id, login: author.login });
  await reply(run, null, `plan_adopt_${id}`, edit === null ? NOTHING_TO_ADOPT : NOT_ADOPTED);
}

/** After an outage, the comment can be read before the task has the text that its author saw. */
async function isPresentText({ due, remote, task }: Run): Promise<boolean> {
  const issue = await remote.issues.find(due.issue);
  return (
    issue !== undefined && textDigest(toContent(issue, { ...due, id: due.repositoryId })) === textDigest(task)
  );
}

async function adopt(
  run: Run,
  comment: { readonly id: number; readonly login: string } | null,
): Promise<void> {
  const { clock, db, due, record, task } = run;
  const text = { title: task.title, body: task.body };
  const body = describeEdit(await readBriefText(db, due), visibleOrder(text));
  const edits = record.state.edits + 1;
  const change = { edits, judgedText: textDigest(text), untrustedEdit: null, adoptedBy: comment?.id ?? null };
  // A member must never get the point without the text that it is about.
  await record.change(change, async (trx) => {
    await saveEditedText(trx, due, text);
    const point = { key: `edit:${edits}`, kind: 'changed_brief', author: comment?.login ?? null } as const;
    if (body !== undefined) await addReviewItem(trx, due, { ...point, body }, clock.now());
  });
}
