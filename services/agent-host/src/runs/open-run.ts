import { type environments } from '@whoosh/contracts';
import { type AgentSession } from '@whoosh/deployed-agent';
import { type Pipeline } from '@whoosh/verifier';

/** A run whose default branch, or the base branch of its pull request, has been fetched, and has valid rules. */
export interface OpenRun {
  readonly work: environments.RunWork;
  readonly session: Pick<AgentSession, 'rest' | 'token' | 'agentId'>;
  readonly pipeline: Pipeline;
  readonly notices: readonly string[];
}

/** The report of a run that has done nothing yet. */
export function emptyReport({ work, pipeline: { rules }, notices }: OpenRun): environments.RunReport {
  return {
    branch: work.git.default_branch,
    commit: rules.commit,
    has_rules_file: rules.source !== undefined,
    recognised: [...rules.plan.recognised],
    steps: [],
    checks: [],
    notices: [...notices],
    proposed_file: null,
    ...(rules.isEmpty === true && { base_state: 'empty' }),
  };
}
