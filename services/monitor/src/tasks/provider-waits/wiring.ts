import { tasks } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { type StatusComments } from '../comments/status-comments.ts';
import { type TaskType } from '../entity.ts';
import { endWaits } from './end-waits.ts';
import { reportWait } from './report-wait.ts';
import { hasWaits } from './store.ts';

const CHECK_INTERVAL_MS = 5_000;

export function wireProviderWaits(
  service: Service,
  needs: { readonly taskType: TaskType; readonly comments: StatusComments },
): void {
  const { bus, db, writer, clock, log, whileWork } = service;
  const deps = { bus, db, writer, clock, log, ...needs };
  bus.serve(tasks.reportWait, reportWait(deps));
  // All replicas do this without a lock, because a wait that has ended changes nothing a second time.
  whileWork('provider waits', hasWaits, () => endWaits(deps), undefined, CHECK_INTERVAL_MS);
}
