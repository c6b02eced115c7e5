import { type AttemptContext } from '../tasks/attempt-context.ts';
import { type TeamState } from '../tasks/domain/team-state.ts';
import { type SetStuck } from '../tasks/set-stuck.ts';
import { type Shared } from '../tasks/shared.ts';
import { type ShownRecord } from './shown-record.ts';
import { type StepRules } from './step-rules.ts';

export interface PublishDeps extends Shared {
  readonly setStuck: SetStuck;
  /** The tokens of this installation. They must never be in a diff. */
  readonly tokens: () => readonly string[];
  /** The id of this installation. */
  readonly installation: string;
  readonly steps: StepRules;
}

/** An attempt that leads to a pull request of WHOOSH. */
export interface PullContext extends AttemptContext {
  readonly team: TeamState;
  readonly shown: ShownRecord;
}
