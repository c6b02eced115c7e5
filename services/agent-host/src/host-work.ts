import { type AgentSession } from '@whoosh/deployed-agent';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Env } from './config.ts';
import { type Activity } from './status/domain/activity.ts';
import { type PollTimer } from './poll-timer.ts';

/** What every kind of work needs. */
export interface HostWork {
  readonly env: Readonly<Env>;
  readonly session: AgentSession;
  readonly report: (activity: Activity) => void;
  readonly signal: AbortSignal;
  readonly log: Log;
  readonly polls: PollTimer;
  /** Is called when the result is submitted, unless the work has failed, has had secrets, or was about the code of an outsider. */
  readonly onCleanEnd?: (() => void) | undefined;
}
