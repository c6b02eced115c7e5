/** `@whoosh setup`, on any issue or pull request, and feedback on a proposed `.whoosh.yaml`. */
import { visibleMarkdown } from '@whoosh/stdx';
import { asksForSetup, withoutSetupCommand } from '../../conversation/domain/commands.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { requestSetup, type SetupDeps } from '../requested-issues/request-setup.ts';
import { type Refused } from './answer-trigger-events.ts';
import * as eventCheckStore from './check-store.ts';
import { type TriggerEvent } from './domain/trigger-event.ts';
import { type Discussion } from './read-discussion.ts';
import * as triggerEventStore from './store.ts';

/** The rest of the comment goes into the new issue. A repetition after a crash finds that issue, and opens no second one. */
export async function answerSetupCommand(
  deps: SetupDeps,
  { repository, names, key }: Discussion,
  { entry, user, userComments }: TriggerEvent,
): Promise<Refused> {
  const comment = userComments.find(({ body }) => asksForSetup(body, names));
  const hint = comment
    ? withoutSetupCommand(visibleMarkdown(comment.body), names)
    : [
        `Feedback on the file that #${key.number} proposes:`,
        ...userComments.map(({ body }) => visibleMarkdown(body)),
      ].join('\n\n');
  const { state, text } = await requestSetup(deps, repository, { name: user ?? '', isLogin: true }, hint);
  const byHand =
    comment || state === 'started' ? '' : ' To change the proposed file, edit it under *Files changed*.';
  return {
    entry,
    topic: `gesture_${entry}`,
    body: `**${state === 'started' ? 'Setup started' : 'Not started'}**: ${text}${byHand}`,
  };
}

/** The intake does not read the comments on WHOOSH's own pull requests, unless a trigger event waits there. */
export function planIntakeAnswer({ db, clock }: Pick<Shared, 'db' | 'clock'>): Shared['onIntakeCommand'] {
  return async (taskId, { number, entry }) => {
    const { repositoryId } = await taskStore.get(db, taskId);
    if (repositoryId === null) return;
    const key = { repositoryId, number };
    if (!(await triggerEventStore.list(db, key)).some((known) => known.entry === entry))
      await triggerEventStore.save(db, key, { entry, state: 'waiting' });
    await eventCheckStore.add(db, repositoryId, [number], clock.now());
  };
}
