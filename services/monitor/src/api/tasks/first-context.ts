/** Reads what agents get beside the text of a task, once for each attempt, and tells people what is left out. */
import { type tasks } from '@whoosh/contracts';
import { saysCut } from '@whoosh/contracts/sentences';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type ForgeRepository, type Issue } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { linksComment } from '../../conversation/domain/links.ts';
import { withConversation } from '../../conversation/read-conversation.ts';
import { readEarlierAttempts } from '../../conversation/read-earlier-attempts.ts';
import { readIssueContext } from '../../conversation/read-issue-context.ts';
import { readLinked } from '../../conversation/read-linked.ts';
import * as issueTextStore from '../../intake/issue-text-store.ts';
import { readFinishedProjects } from '../../projects/criteria/finished-projects.ts';
import { findRequest } from '../../projects/progress/read-steps.ts';
import { type Repository } from '../../repositories/domain/repository.ts';
import { type AttemptContext } from '../../tasks/attempt-context.ts';
import { hiddenOrderComment, hiddenTextComment } from '../../tasks/domain/hidden-text.ts';
import { type IssueContext, leftOutComment } from '../../tasks/domain/issue-context.ts';
import { toReadTexts } from '../../tasks/issue-content.ts';
import { type Shared } from '../../tasks/shared.ts';

interface Attempt {
  readonly task: AttemptContext['task'];
  readonly home: Repository;
  readonly instructions: tasks.TaskOrder;
  readonly beganAt: Instant;
}

export async function readFirstContext(
  deps: Shared & { readonly remote: ForgeRepository },
  { task, home, instructions, beganAt }: Attempt,
): Promise<IssueContext> {
  const { number, work } = task;
  const key = { taskId: task.id, attempt: task.attempt };
  // A review takes no feedback, so its context has all comments until now.
  const entry = workRules(work).takesFeedback ? task.triggerEntry : Number.MAX_SAFE_INTEGER;
  const border = { entry, beganAt, request: work.request?.comment };
  const asked = await findRequest(deps.db, task.step);
  const files = [...work.files, ...(asked?.marks.correction?.files ?? [])];
  const issue = { giteaId: home.giteaId, number, files, border };
  const { context, leftOut, hidden } = await readIssueContext(deps, issue);
  const { comments, hiddenInReviews } = await withConversation(
    deps,
    key,
    work.request?.pull && issue,
    context.comments,
  );
  // WHOOSH writes the issues of steps and of upkeep, and their agents get what those point to in other ways.
  const order = task.step || work.request?.upkeep ? [] : [instructions.title, instructions.body];
  const texts = [
    border.request?.body ?? asked?.description ?? '',
    ...order,
    ...context.comments.map(({ body }) => body),
  ];
  const knownSince = async (other: Issue): Promise<Instant | undefined> => {
    const known = await issueTextStore.get(deps.db, home.id, other.number);
    return known?.sha256 === toReadTexts([other])[0]?.sha256 ? known?.updatedAt : undefined;
  };
  const links = await readLinked({ ...deps, knownSince }, { home, number, texts, border });
  const notices = [
    leftOutComment(
      instructions.body === task.body ? task.bodyTruncated : saysCut(instructions.body),
      leftOut,
    ),
    hiddenOrderComment(instructions),
    hiddenTextComment('earlier', 'an earlier comment', [...hidden, ...hiddenInReviews]),
    linksComment(links.leftOut),
  ];
  for (const notice of notices) if (notice) await deps.comments.ensure(key, notice);
  const finished = await readFinishedProjects(deps, home.id, work.baseBranch);
  const earlierAttempts = work.request?.pull ? [] : await readEarlierAttempts(deps, key, home.giteaId);
  return {
    ...context,
    comments,
    ...(earlierAttempts.length > 0 && { earlierAttempts }),
    ...(finished.length > 0 && { finished }),
    ...(links.linked.length > 0 && { linked: links.linked }),
  };
}
