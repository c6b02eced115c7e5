/** Which value of a setting counts: the real environment, else the newest change, else the one at the start. */
import { type ProfileSettings } from '@whoosh/agent-profiles/read';
import { settings } from '@whoosh/contracts';
import { type BudgetLimits, type BudgetScope, toUsd } from '../../usage/domain/budgets.ts';
import { budget } from '../../usage/settings.ts';

export interface Change {
  readonly name: string;
  /** Null for a reset. */
  readonly value: string | null;
  readonly replaces: string;
}

export interface Start {
  readonly limits: BudgetLimits;
  readonly agent: ProfileSettings;
  readonly isFixed: (name: string) => boolean;
}

export type Changed = Readonly<Partial<Record<settings.PlainName, string>>>;

export function scopeOf(name: string): BudgetScope | undefined {
  const isBudget = settings.BUDGET_NAMES.some((each) => each === name);
  return isBudget ? (name.replace('WHOOSH_BUDGET_', '').toLowerCase() as BudgetScope) : undefined;
}

export function budgetText(limit: number | undefined): string {
  return limit === undefined ? 'off' : String(toUsd(limit));
}

export function isFixed(name: string, start: Start): boolean {
  return start.isFixed(name) || (name === 'WHOOSH_AGENT' && start.isFixed('WHOOSH_AGENT_COMMAND'));
}

/** A change counts only while this stays the same. So a later `whoosh up` with another value wins, and a model stays with its agent. */
export function replacedBy(name: settings.PlainName, start: Start, changed: Changed): string {
  const scope = scopeOf(name);
  if (scope !== undefined) return budgetText(start.limits[scope]);
  const { WHOOSH_AGENT: agent, WHOOSH_AGENT_COMMAND: command, WHOOSH_AGENT_MODEL: model } = start.agent;
  return JSON.stringify(
    name === 'WHOOSH_AGENT' ? [agent, command] : [changed.WHOOSH_AGENT ?? agent, command, model],
  );
}

/** @param changes newest first */
export function changedValues(changes: readonly Change[], start: Start): Changed {
  const changed: Partial<Record<settings.PlainName, string>> = {};
  for (const name of settings.PLAIN_NAMES) {
    const { value, replaces } = changes.find((change) => change.name === name) ?? {};
    if (value != null && !isFixed(name, start) && replaces === replacedBy(name, start, changed))
      changed[name] = value;
  }
  return changed;
}

export function limitsOf({ limits }: Start, changed: Changed): BudgetLimits {
  const own = Object.entries(changed).flatMap(([name, value]) => {
    const scope = scopeOf(name);
    return scope === undefined ? [] : [[scope, budget('off').parse(value)] as const];
  });
  return { ...limits, ...Object.fromEntries(own) };
}

/** Another agent takes nothing of the first one, unless the real environment sets it. */
export function agentOf(
  start: Start,
  { WHOOSH_AGENT: agent, WHOOSH_AGENT_MODEL: model }: Changed,
): ProfileSettings {
  const isOther = agent !== undefined && agent !== start.agent.WHOOSH_AGENT;
  const kept = Object.entries(start.agent).filter(([name]) => !isOther || start.isFixed(name));
  return {
    ...Object.fromEntries(kept),
    ...(agent && { WHOOSH_AGENT: agent }),
    ...(model && { WHOOSH_AGENT_MODEL: model }),
  };
}
