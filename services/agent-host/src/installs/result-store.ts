import { type Rest } from '@whoosh/deployed-agent';
import { type PipelineOptions } from '@whoosh/verifier';

/**
 * Stores the outcomes of checks at the monitor, where the other tasks of the repository find them.
 *
 * @param id of the task or the run
 * @param isRetry a person has asked for the work again, so no earlier result counts
 */
export function resultStore(
  rest: Pick<Rest, 'baseResult' | 'storeBaseResult'>,
  id: string,
  isRetry = false,
): PipelineOptions['store'] {
  return {
    read: (key) => (isRetry ? Promise.resolve(null) : rest.baseResult({ id, ...key })),
    write: (key, result) => rest.storeBaseResult({ id, ...key, result }),
  };
}
