/** Tells people what became of their trigger events. Each step can be repeated after a crash without a second effect. */
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { marker } from '../../base/domain/marker.ts';
import { type Sentence } from './domain/trigger-event-text.ts';
import { type Discussion } from './read-discussion.ts';
import { type TriggerEventStore } from './store.ts';

export interface AnswerDeps {
  readonly db: Kysely<DB>;
  readonly triggerEvents: TriggerEventStore;
  /** The id of this installation. */
  readonly installation: string;
  /** Off by `WHOOSH_GITEA_COMMENTS=false`. */
  readonly isCommenting: boolean;
}

export interface Refused extends Sentence {
  readonly entry: number;
}

export async function answerTriggerEvents(
  { db, triggerEvents, installation, isCommenting }: AnswerDeps,
  { key, remote: { issues }, timeline, own }: Discussion,
  refused: readonly Refused[],
): Promise<void> {
  for (const { entry, reaction } of await triggerEvents.list(db, key)) {
    if (reaction === undefined) continue;
    await issues.react(reaction, 'eyes');
    await triggerEvents.reacted(db, key, entry);
  }
  // Everybody can write a marker, so the author must match too.
  const written = timeline.activity.flatMap((each) =>
    each.type === 'comment' && (own === undefined || each.user?.id === own.id) ? each.body : [],
  );
  for (const { entry, topic, body } of refused) {
    const mark = marker(installation, 0, topic);
    if (isCommenting && !written.some((text) => text.includes(mark))) {
      await issues.createComment(key.number, `${body}\n\n${mark}`);
      written.push(mark);
    }
    await triggerEvents.save(db, key, { entry, state: 'done' });
  }
}
