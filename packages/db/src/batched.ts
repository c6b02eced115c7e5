import { outsideTrace, traceHeaders, withRemoteTrace } from '@whoosh/lifecycle/telemetry';

const BATCH_MAX = 50;
/** A batch can wait for a lock or a broken connection. The next one starts beside it after this time. */
const PATIENCE_MS = 50;

interface Waiting<Item, Result> extends PromiseWithResolvers<Result> {
  readonly item: Item;
  readonly traceparent?: string;
}

/**
 * Lets concurrent calls share their statements and their commit. A single call runs at once. Calls that come meanwhile form the next
 * batch, so none gets a result that was read before it came. `run` returns one result per item, in their order. Its error fails the
 * whole batch.
 */
export function batched<Item, Result>(
  run: (items: readonly Item[]) => Promise<readonly Result[]>,
): (item: Item) => Promise<Result> {
  const waiting: Waiting<Item, Result>[] = [];
  let isRunning = false;

  const answer = async (batch: readonly Waiting<Item, Result>[]): Promise<void> => {
    const work = () => run(batch.map(({ item }) => item));
    const [only] = batch.length === 1 ? batch : [];
    try {
      // The statements of several calls belong to none of their traces.
      const results = await outsideTrace(() => withRemoteTrace(only?.traceparent, work));
      for (const [at, { resolve }] of batch.entries()) resolve(results[at] as Result);
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  };

  const drain = async (): Promise<void> => {
    while (waiting.length > 0) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, PATIENCE_MS);
      void answer(waiting.splice(0, BATCH_MAX)).then(resolve);
      await promise;
      clearTimeout(timer);
    }
    isRunning = false;
  };

  return (item) => {
    const call = { item, ...traceHeaders(), ...Promise.withResolvers<Result>() };
    waiting.push(call);
    // Calls that arrive in one packet share the first batch.
    if (!isRunning) queueMicrotask(() => void drain());
    isRunning = true;
    return call.promise;
  };
}
