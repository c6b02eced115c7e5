import { assert, unreachable } from '@whoosh/stdx';
import { addAnswer, hasAuthorAnswered } from './answers.ts';
import { addArtifact } from './artifacts.ts';
import { type Council } from './council.ts';
import { type CouncilInput, type InputOf } from './input.ts';
import { onQuestion } from './question.ts';
import { endFinishedPhases, onDownbeat } from './rounds.ts';
import { applyDeadlines, extendDeadline } from './seat-deadline.ts';
import { claim, form, onAgentBack, onAgentFailed, onAgentLost, reserve } from './seats.ts';
import { accepted, type CouncilStep, end, rejectionIfEnded, unchanged } from './transitions.ts';
import { onQueue } from './turns.ts';
import { castVote } from './votes.ts';

/**
 * All rules of a council: what an input changes, or why it is rejected. The first input of a council is `form`; the others
 * need an existing council.
 */
export function step(council: Council | undefined, input: CouncilInput): CouncilStep {
  if (input.kind === 'form') return council === undefined ? form(input) : unchanged(council);
  assert(council !== undefined, 'the first input of a council is `form`');
  switch (input.kind) {
    case 'reserve':
      return reserve(council, input);
    case 'claim':
      return claim(council, input);
    case 'agent_lost':
      return onAgentLost(council, input);
    case 'agent_back':
      return onAgentBack(council, input);
    case 'agent_failed':
      return onAgentFailed(council, input);
    case 'artifact':
      // An author that has not answered yet may have more to add.
      return hasAuthorAnswered(council, input.artifactKind)
        ? endFinishedPhases(addArtifact(council, input), input)
        : addArtifact(council, input);
    case 'answer':
      return endFinishedPhases(addAnswer(council, input), input);
    case 'vote':
      return endFinishedPhases(castVote(council, input), input);
    case 'queue':
      return onQueue(council, input);
    case 'question':
      return onQuestion(council, input);
    case 'downbeat':
      return onDownbeat(council, input);
    case 'clock':
      return applyDeadlines(council, input);
    case 'extend_deadline':
      return extendDeadline(council, input);
    case 'cancel':
      return cancel(council, input);
    default:
      return unreachable(input);
  }
}

/** Computes the council from the inputs in its history. */
export function replay(inputs: readonly CouncilInput[]): Council | undefined {
  let council: Council | undefined;
  for (const input of inputs) {
    const result = step(council, input);
    if ('state' in result) council = result.state;
  }
  return council;
}

function cancel(council: Council, input: InputOf<'cancel'>): CouncilStep {
  if (council.status === 'cancelled') return unchanged(council);
  return rejectionIfEnded(council) ?? accepted(end(council, 'cancelled', input));
}
