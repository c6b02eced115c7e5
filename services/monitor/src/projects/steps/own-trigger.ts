import { type Connection } from '@whoosh/db';
import { type OwnTrigger } from '../../tasks/own-trigger.ts';
import { findStartedStep } from './store.ts';

/** WHOOSH's own user starts only the issues that it has written for steps, once their time has come. */
export function isStepTrigger(db: Connection): OwnTrigger {
  return async (repositoryId, { kind, author, number }, user) =>
    kind === 'work' &&
    author === user &&
    (await findStartedStep(db, repositoryId, number ?? 0)) !== undefined;
}
