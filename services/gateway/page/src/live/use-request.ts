import { useState } from 'preact/hooks';
import { messageOf } from './api.ts';

export interface RequestState {
  readonly isBusy: boolean;
  /** Why the last run has failed. Empty after a success. */
  readonly error: string;
  /** Never rejects. Returns whether the request has worked. */
  readonly run: (request: () => Promise<unknown>) => Promise<boolean>;
}

/** The state of a request that a person starts. */
export function useRequest(initial = { isBusy: false }): RequestState {
  const [isBusy, setBusy] = useState(initial.isBusy);
  const [error, setError] = useState('');
  const run: RequestState['run'] = async (request) => {
    setBusy(true);
    try {
      await request();
      setError('');
      return true;
    } catch (cause) {
      setError(messageOf(cause));
      return false;
    } finally {
      setBusy(false);
    }
  };
  return { isBusy, error, run };
}
