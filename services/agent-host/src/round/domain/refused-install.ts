import { type Step } from '@whoosh/workspace/domain';

/** The proxy names this setting when it refuses an internal address, and the output of the failed step gets its note. */
const SETTING = 'WHOOSH_AGENT_EGRESS_NETWORKS';

/** Returns the step that has failed at a package mirror with an internal address. Only the operator can allow that. */
export function findRefusedStep(steps: readonly Step[]): Step | undefined {
  return steps.find(
    ({ status, isOptional, output }) => status === 'failed' && !isOptional && output.includes(SETTING),
  );
}
