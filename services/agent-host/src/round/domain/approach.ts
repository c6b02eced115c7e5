/** Which commit a round checks out for its kind of work, and whose code may run there. */
import { type tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';

export interface Approach {
  /** `branch`: the branch that gets the commits. `pull`: the commit of a person's pull request at the time of the request. */
  readonly checkout: 'branch' | 'pull' | 'base';
  /** Whether tools, install, services and setup come before the agent. */
  readonly isPrepared: boolean;
  /** The pull request has code that must not run here, so the agent may only read. */
  readonly onlyReads: boolean;
}

/**
 * Returns undefined when the work needs a container and the host has none.
 *
 * @param isIsolated whether the host runs in a container that serves only this round
 */
export function chooseApproach(
  request: tasks.TaskRequest | undefined,
  isIsolated: boolean,
): Approach | undefined {
  const { checkout, environment, mustRunCode } = workRules(request);
  const pull = request?.pull;
  if (!hasTrustedCode(request) && !isIsolated)
    return mustRunCode ? undefined : { checkout: 'base', isPrepared: false, onlyReads: true };
  const commit = pull === undefined ? 'base' : 'pull';
  return {
    checkout: checkout === 'branch' ? checkout : commit,
    isPrepared: environment !== 'none',
    onlyReads: false,
  };
}

/** The monitor decides whose code is trusted. Without a pull request, the code is the repository's own. */
export function hasTrustedCode(
  work: { readonly pull?: { readonly is_trusted: boolean } | undefined } | undefined,
): boolean {
  return work?.pull?.is_trusted !== false;
}
