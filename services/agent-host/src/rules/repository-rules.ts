import { TASK_MINUTES_DEFAULT, TURN_MINUTES_DEFAULT } from '@whoosh/agent-profiles';
import { work } from '@whoosh/contracts';
import { type RulesFile } from '@whoosh/repository-rules';

/** What the host enforces. */
export interface RepositoryRules {
  /** The profile that the repository prefers. */
  readonly agent: string | undefined;
  readonly limits: { readonly turnMinutes: number; readonly taskMinutes: number; readonly files: number };
  readonly paths: { readonly protected: readonly string[]; readonly allowed: readonly string[] };
}

export interface OperatorLimits {
  readonly turn_minutes: number;
  readonly task_minutes: number;
  readonly check_minutes?: number | undefined;
  readonly files?: number | undefined;
}

/** The limit of each command of a repository. Only this one can be raised above its default. */
export function checkLimitMs(
  { check_minutes: wanted, turn_minutes: turn = Infinity }: RulesFile['limits'],
  operator: OperatorLimits = { turn_minutes: TURN_MINUTES_DEFAULT, task_minutes: TASK_MINUTES_DEFAULT },
): number {
  const usual = Math.min(turn, operator.turn_minutes);
  const highest = operator.check_minutes ?? Math.max(operator.task_minutes, operator.turn_minutes);
  return Math.min(wanted ?? usual, highest) * 60_000;
}

/** The limits of a repository can only lower those of the operator. */
export function rulesOf(
  { agent, limits, paths }: Pick<RulesFile, 'agent' | 'limits' | 'paths'>,
  operator: OperatorLimits,
): RepositoryRules {
  return {
    agent,
    limits: {
      turnMinutes: Math.min(operator.turn_minutes, limits.turn_minutes ?? Infinity),
      taskMinutes: Math.min(operator.task_minutes, limits.task_minutes ?? Infinity),
      files: Math.min(operator.files ?? work.FILES_MAX_DEFAULT, limits.files ?? Infinity),
    },
    paths,
  };
}
