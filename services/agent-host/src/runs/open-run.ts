import { type environments } from '@whoosh/contracts';
import { type AgentSession } from '@whoosh/deployed-agent';
import { type PlanChoices, type RunSlots } from '@whoosh/verifier';
import { type CommitRules, type EnvironmentOptions } from '@whoosh/workspace';

/** A run whose default branch, or the base branch of its pull request, has been fetched, and has valid rules. */
export interface OpenRun {
  readonly work: environments.RunWork;
  readonly session: Pick<AgentSession, 'rest' | 'token'>;
  readonly slots: RunSlots;
  readonly choices: PlanChoices;
  readonly commit: string;
  readonly rules: CommitRules;
  readonly notices: readonly string[];
  readonly options: Omit<EnvironmentOptions, 'installs' | 'defaultBranch'>;
}

/** The report of a run that has done nothing yet. */
export function emptyReport({ work, commit, rules, notices }: OpenRun): environments.RunReport {
  return {
    branch: work.git.default_branch,
    commit,
    has_rules_file: rules.source !== undefined,
    recognised: [...rules.plan.recognised],
    steps: [],
    checks: [],
    notices: [...notices],
    proposed_file: null,
    ...(rules.isEmpty === true && { base_state: 'empty' }),
  };
}
