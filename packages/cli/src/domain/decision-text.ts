import type { teams } from '@whoosh/contracts';
import { plural } from '@whoosh/stdx';
import { agentName, words } from './words.ts';

type Decision = teams.CompositionDecision;

const NOT_CHOSEN_MAX = 10;

/** Explains why a team has its members, and why other agents are not in it. */
export function decisionText(decision: Decision): string {
  const { analysis, candidates, team, threshold } = decision;
  const { classification: task, skills, fallback_used: isFallback } = analysis;
  const needed = skills.map(
    ({ skill, level, critical }) => `${skill} (${level}${critical ? ', critical' : ''})`,
  );
  const rejected = candidates.filter(({ chosen }) => !chosen).slice(0, NOT_CHOSEN_MAX);
  return [
    `The task is ${article(words(task.task_type))}${because(task.evidence)}.`,
    ...(task.complexity === null ? [] : [`Its complexity is ${percent(task.complexity)}.`]),
    ...(task.risk_level === null ? [] : [`Its risk is ${task.risk_level}${because(task.risk_reasons)}.`]),
    needed.length === 0 ? 'It needs no special skill.' : `It needs ${needed.join(', ')}.`,
    `So the team has the strategy ${words(team.strategy)}: ${plural(team.members.length, 'member')}.`,
    ...(isFallback ? ['The language model gave no valid answer, so rules decided.'] : []),
    '',
    ...team.members.map(({ role, agent_id: agent, score, reasons }) =>
      agent === null
        ? `${role}: no agent is suitable${because(reasons)}.`
        : `${role}: ${agentName(agent)}, score ${percent(score ?? 0)}${because(reasons)}.`,
    ),
    ...(rejected.length === 0 ? [] : ['', `Not chosen (an agent needs ${percent(threshold)}):`]),
    ...rejected.map(
      ({ role, agent_id: agent, score, reasons }) =>
        `  ${agentName(agent)} as ${role}, score ${percent(score)}${because(reasons)}`,
    ),
  ].join('\n');
}

function because(reasons: readonly string[]): string {
  return reasons.length === 0 ? '' : ` (${reasons.join('; ')})`;
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

function article(noun: string): string {
  return `${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
}
