import { teams } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { type Team } from './domain/team.ts';
import { type TeamInput } from './domain/team-input.ts';
import { step, type TeamTransitionName } from './domain/team-step.ts';
import { type ComposerMetrics } from './metrics.ts';
import * as teamStore from './store/teams.ts';
import { teamView } from './store/view.ts';

export type TeamType = EntityType<Team, TeamInput>;

const EVENTS = {
  composed: teams.teamComposed,
  waiting: teams.teamWaiting,
  changed: teams.teamChanged,
  joined: teams.teamJoined,
  deployed: teams.teamDeployed,
  working: teams.teamWorking,
  completed: teams.teamCompleted,
  failed: teams.teamFailed,
  cancelled: teams.teamCancelled,
} as const satisfies Record<TeamTransitionName, unknown>;

/** Connects the rules of a team with its tables, its events and its metrics. */
export function createTeamType(metrics: ComposerMetrics): TeamType {
  return {
    step,
    lock: (trx, id) => teamStore.load(trx, id, { lock: true }),
    insert: (trx, team) => teamStore.insert(trx, team),
    update: (trx, before, after) => teamStore.save(trx, before, after),
    events: EVENTS,
    continuesTrace: true,
    toView: teamView,
    onTransition: (transition) => metrics.changed(transition),
  };
}
