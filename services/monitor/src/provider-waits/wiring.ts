import { tasks } from '@whoosh/contracts';
import { type StatusComments } from '../comments/status-comments.ts';
import { type Service } from '../shared/service.ts';
import { taskType } from '../tasks/entity.ts';
import { TaskStore } from '../tasks/store.ts';
import { endWaits } from './end-waits.ts';
import { reportWait } from './report-wait.ts';
import { hasWaits, WaitStore } from './store.ts';

const CHECK_INTERVAL_MS = 5_000;

export function wireProviderWaits(service: Service, comments: StatusComments): void {
  const { bus, db, writer, clock, log, whileWork } = service;
  const stores = { taskType: taskType(new TaskStore()), waits: new WaitStore() };
  const deps = { bus, db, writer, clock, log, comments, ...stores };
  bus.serve(tasks.reportWait, reportWait(deps));
  // All replicas do this without a lock, because a wait that has ended changes nothing a second time.
  whileWork('provider waits', hasWaits, () => endWaits(deps), undefined, CHECK_INTERVAL_MS);
}
