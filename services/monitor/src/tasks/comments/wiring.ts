import { type Forge } from '@whoosh/forge';
import { WakeSignal } from '@whoosh/lifecycle';
import { type Service, TRIM_INTERVAL_MS } from '../../base/service.ts';
import { postComments } from './post-comments.ts';
import { StatusComments } from './status-comments.ts';
import * as commentStore from './store.ts';

interface Needs {
  readonly forge: Forge;
  readonly installation: string;
  readonly isEnabled: boolean;
}

/** While comments are unposted, the job runs this often, even without a wake-up: after a restart, or when Gitea works again. */
const POST_INTERVAL_MS = 5_000;
const KEPT_MS = 90 * 24 * 3_600_000;

export function wireComments(service: Service, { forge, installation, isEnabled }: Needs): StatusComments {
  const { db, clock, log, metrics, lockFor, every, whileWork } = service;
  const wake = new WakeSignal();
  if (isEnabled) {
    const lock = lockFor('monitor-comments');
    const posting = { db, clock, log, metrics, lock, forge, installation };
    whileWork(
      'comments',
      commentStore.hasUnpostedComments,
      () => postComments(posting),
      wake,
      POST_INTERVAL_MS,
    );
    every('old comments', TRIM_INTERVAL_MS, () => commentStore.deleteOlder(db, clock.now() - KEPT_MS));
  }
  return new StatusComments({ db, clock, isEnabled, postNow: () => wake.wake() });
}
