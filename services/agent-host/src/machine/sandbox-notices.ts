import { type Isolation } from '@whoosh/workspace/isolation';
import { type ExecutorResult } from '../results/fit-submission.ts';

/** The result names this many hosts that a sandbox could not reach. */
const REFUSALS_MAX = 3;
const HIDDEN =
  'The work ran in a sandbox. If it needs a file or a port of the machine, add it to WHOOSH_SANDBOX_PATHS or WHOOSH_SANDBOX_PORTS.';

/** What the sandbox of `whoosh up` has refused. It cannot know which hidden file a program has missed. */
export function sandboxNotices(
  { outcome, cause = 'work', takeover }: ExecutorResult,
  isolation: Isolation | undefined,
): string[] {
  const refused = isolation?.refusalsSince(0)?.slice(0, REFUSALS_MAX);
  if (refused === undefined) return [];
  return refused.length === 0 && outcome === 'failed' && cause === 'work' && !takeover ? [HIDDEN] : refused;
}
