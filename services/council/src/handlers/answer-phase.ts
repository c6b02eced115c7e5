import { type HandlerOf } from '@whoosh/bus';
import { CallError, councils, principalName, type RequestOf } from '@whoosh/contracts';
import { type InputOf } from '../domain/input.ts';
import { noteNewQuestion } from '../jobs/question.ts';
import { type Parts } from '../parts.ts';
import { councilView } from '../store/view.ts';
import { applyCall } from './apply-call.ts';

type Request = RequestOf<typeof councils.answer>;

export function answerPhase(deps: Parts): HandlerOf<typeof councils.answer> {
  return async (request, ctx) => {
    const { principal } = ctx;
    if (principal?.kind !== 'agent') throw new CallError('permission_denied', 'Only agents answer a phase.');
    const { council_id: councilId, round, phase, text, points, draft } = request;
    checkAnswer(request);
    if (phase === 'propose') await noteNewQuestion(deps, councilId);
    const input: InputOf<'answer'> = {
      kind: 'answer',
      at: deps.clock.now(),
      by: principalName(ctx),
      round,
      phase,
      agentId: principal.id,
      text,
      points: points?.map((point) => ({ ...point, text: point.text.toWellFormed() })),
      hasObjection: request.has_objection,
      objectsTo: request.objects_to,
      draft: draft && { ...draft, content: draft.content.toWellFormed() },
      beat: deps.beats.now().barFrom,
    };
    return await applyCall(
      deps,
      { contract: councils.answer, request, ctx },
      { councilId, input },
      councilView,
    );
  };
}

function checkAnswer({
  round,
  phase,
  text,
  draft,
  points = [],
  has_objection: hasObjection,
  objects_to: kinds = [],
}: Request): void {
  // PostgreSQL cannot store this character.
  if ([{ text }, { text: draft?.content ?? '' }, ...points].some((part) => part.text.includes('\u0000'))) {
    throw new CallError('invalid_argument', 'text: the character NUL is not allowed.');
  }
  if (draft !== undefined && (round > 1 || phase !== 'propose' || !kinds.includes(draft.kind))) {
    throw new CallError(
      'invalid_argument',
      'draft: send it in the phase propose of round 1, and name its kind in objects_to.',
    );
  }
  if (hasObjection === false && kinds.length > 0) {
    throw new CallError('invalid_argument', 'objects_to: leave it out when has_objection is false.');
  }
}
