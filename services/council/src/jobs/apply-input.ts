import { CallError } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { inTraceOf } from '@whoosh/outbox';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Kysely } from 'kysely';
import { type Council } from '../domain/council.ts';
import { type CouncilInput } from '../domain/input.ts';
import { step } from '../domain/step.ts';
import { type CouncilType } from '../entities.ts';
import { type CouncilStore } from '../store/councils.ts';

export interface ApplyDependencies {
  readonly db: Kysely<DB>;
  readonly store: CouncilStore;
  readonly writer: EntityWriter;
  readonly councilType: CouncilType;
  readonly log: Log;
}

/**
 * Gives the input of a job to one council, as a part of its trace. Most downbeats change nothing: then the council is not locked, and its
 * trace has no span. A council that cannot be changed does not stop the others.
 *
 * @param given the input, or a function when it depends on the council. Its result undefined leaves the council as it is
 */
export async function applyInput(
  { db, store, writer, councilType, log }: ApplyDependencies,
  id: string,
  given: CouncilInput | ((council: Council) => Promise<CouncilInput | undefined>),
): Promise<void> {
  let input: CouncilInput | undefined;
  try {
    const council = await store.read(db, id);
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
