import { type Bus } from '@whoosh/bus';
import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Kysely } from 'kysely';
import { type AttemptContext } from '../tasks/attempt-context.ts';
import { type StatusComments } from '../tasks/comments/status-comments.ts';
import { type TeamState } from '../tasks/domain/team-state.ts';
import { type SetStuck } from '../tasks/set-stuck.ts';
import { type WorkStore } from '../tasks/work-store.ts';
import { type ShownRecord } from './shown-record.ts';
import { type StepRules } from './step-rules.ts';

export interface PublishDeps {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly comments: StatusComments;
  readonly setStuck: SetStuck;
  readonly bus: Bus;
  readonly log: Log;
  readonly forge: Forge;
  /** A second user, who can approve and request changes. Undefined: reviews are comments. */
  readonly reviewer: Forge | undefined;
  readonly work: WorkStore;
  /** The tokens of this installation. They must never be in a diff. */
  readonly tokens: () => readonly string[];
  /** The id of this installation. */
  readonly installation: string;
  readonly filesMax: number;
  readonly steps: StepRules;
}

/** An attempt that leads to a pull request of WHOOSH. */
export interface PullContext extends AttemptContext {
  readonly team: TeamState;
  readonly shown: ShownRecord;
}
