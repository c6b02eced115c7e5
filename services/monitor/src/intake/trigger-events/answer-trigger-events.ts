/** Tells people what became of their trigger events. Each step can be repeated after a crash without a second effect. */
import { type Connection } from '@whoosh/db';
import { marker } from '../../base/domain/marker.ts';
import { ownChecksWarning } from '../../repositories/domain/warnings.ts';
import { type Sentence } from './domain/trigger-event-text.ts';
import { type Discussion } from './read-discussion.ts';
import * as triggerEventStore from './store.ts';

export interface AnswerDeps {
  readonly db: Connection;
  /** The id of this installation. */
  readonly installation: string;
  /** Off by `WHOOSH_GITEA_COMMENTS=false`. */
  readonly isCommenting: boolean;
  /** The statuses that upkeep gives to people's pull requests in this repository. */
  readonly listGivenStatuses: (repositoryId: string) => Promise<readonly string[]>;
}

export interface Refused extends Sentence {
  readonly entry: number;
}

export async function answerTriggerEvents(
  deps: AnswerDeps,
  discussion: Discussion,
  refused: readonly Refused[],
): Promise<void> {
  const { db, installation, isCommenting } = deps;
  const { key, remote } = discussion;
  for (const { entry, reaction } of await triggerEventStore.list(db, key)) {
    if (reaction === undefined) continue;
    await remote.issues.react(reaction, 'eyes');
    await triggerEventStore.reacted(db, key, entry);
  }
  const written = writtenTexts(discussion);
  const sayOnce = async (topic: string, find: () => Promise<string | undefined> | string): Promise<void> => {
    const mark = marker(installation, 0, topic);
    const body = isCommenting && !written.some((text) => text.includes(mark)) ? await find() : undefined;
    if (body === undefined) return;
    await remote.issues.createComment(key.number, `${body}\n\n${mark}`);
    written.push(mark);
  };
  for (const { entry, topic, body } of refused) {
    await sayOnce(topic, () => body);
    await triggerEventStore.save(db, key, { entry, state: 'done' });
  }
  await sayOnce('required_statuses', () => findStatusHint(deps, discussion));
}

/** The comments of WHOOSH. Everybody can write a marker, so the author must match too. */
export function writtenTexts({ timeline, own }: Discussion): string[] {
  return timeline.activity.flatMap((each) =>
    each.type === 'comment' && (own === undefined || each.user?.id === own.id) ? each.body : [],
  );
}

/** Gitea says only that a required status is missing. A task's own pull request gets its statuses without a request. */
async function findStatusHint(
  deps: AnswerDeps,
  { issue, ownPull, remote, key }: Discussion,
): Promise<string | undefined> {
  if (issue.pullRequest === null || issue.state !== 'open' || ownPull !== undefined) return undefined;
  const base = (await remote.pulls.find(issue.number))?.baseBranch;
  if (base === undefined) return undefined;
  const required = await remote.branches.getRequirements(base);
  const given = required.ownChecks.length === 0 ? [] : await deps.listGivenStatuses(key.repositoryId);
  const ownChecks = required.ownChecks.filter(({ names }) => !names.some((name) => given.includes(name)));
  return ownChecksWarning(base, { ...required, ownChecks });
}
