import { councils } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { type Council } from './domain/council.ts';
import { type CouncilInput } from './domain/input.ts';
import { step } from './domain/step.ts';
import { type CouncilTransition, type TransitionName } from './domain/transitions.ts';
import { type CouncilMetrics } from './metrics.ts';
import * as councilStore from './store/councils.ts';
import { councilView } from './store/view.ts';

export type CouncilType = EntityType<Council, CouncilInput>;

const EVENTS = {
  forming: councils.councilForming,
  seat_changed: councils.councilSeatChanged,
  role_offered: councils.councilRoleOffered,
  role_claimed: councils.councilRoleClaimed,
  active: councils.councilActive,
  artifact_added: councils.councilArtifactAdded,
  phase_changed: councils.councilPhaseChanged,
  vote_cast: councils.councilVoteCast,
  round_closed: councils.councilRoundClosed,
  completed: councils.councilCompleted,
  failed: councils.councilFailed,
  cancelled: councils.councilCancelled,
} as const satisfies Record<TransitionName, unknown>;

/** Connects the rules of a council with its tables, its events and its metrics. */
export function createCouncilType(metrics: CouncilMetrics): CouncilType {
  return {
    step,
    lock: (trx, id) => councilStore.load(trx, id, { lock: true }),
    insert: (trx, council) => councilStore.insert(trx, council),
    update: (trx, before, after) => councilStore.save(trx, before, after),
    events: EVENTS,
    continuesTrace: true,
    toView: councilView,
    toHistory: (input) => {
      if (input.kind === 'artifact') return { ...input, content: undefined };
      return input.kind === 'answer'
        ? { ...input, text: undefined, points: undefined, draft: undefined }
        : input;
    },
    onTransition: (transition) => metrics.changed(transition as CouncilTransition),
  };
}
