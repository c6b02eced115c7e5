import { CallError } from '@whoosh/contracts';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { inTraceOf } from '@whoosh/outbox';
import { type Council } from '../domain/council.ts';
import { type CouncilInput } from '../domain/input.ts';
import { step } from '../domain/step.ts';
import { type Parts } from '../parts.ts';
import * as councilStore from '../store/councils.ts';

/**
 * Gives the input of a job to one council, as a part of its trace. Most downbeats change nothing: then the council is not locked, and its
 * trace has no span. A council that cannot be changed does not stop the others.
 *
 * @param given the input, or a function when it depends on the council. Its result undefined leaves the council as it is
 */
export async function applyInput(
  { db, writer, councilType, log }: Parts,
  id: string,
  given: CouncilInput | ((council: Council) => Promise<CouncilInput | undefined>),
): Promise<void> {
  let input: CouncilInput | undefined;
  try {
    const council = await councilStore.read(db, id);
    input = typeof given === 'function' ? await given(council) : given;
    if (input === undefined) return;
    const expected = step(council, input);
    if ('transitions' in expected && expected.transitions.length === 0) return;
    const { kind, by } = input;
    await inTraceOf({ db, service: 'council', entityId: id }, `council ${kind}`, () =>
      writer.transaction((unit) => unit.change(councilType, id, () => input, { by })),
    );
  } catch (cause) {
    if (isDependencyUnavailable(cause)) throw cause;
    // A call can name any id.
    if (cause instanceof CallError && cause.code === 'not_found') return;
    log.error({ err: cause, council: id, input: input?.kind }, 'input not applied to the council');
  }
}
