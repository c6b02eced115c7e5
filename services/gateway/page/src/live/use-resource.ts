import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError, messageOf } from './api.ts';
import { type LiveData, type Part, RETRY_EVERY_MS } from './live-data.ts';
import { useObservable } from './observable.ts';

/** A busy task has several events per second, and each request counts for the rate limit. */
const PAUSE_MS = 1_500;

export interface Resource<Data> {
  /** The last answer stays after an error, unless the error says that it is gone or forbidden. */
  readonly data: Data | undefined;
  readonly error: string | undefined;
  /** True after a 403 or 404. */
  readonly isMissing: boolean;
}

interface Loaded<Data> extends Partial<Resource<Data>> {
  readonly path: string;
}

/**
 * Loads a path of the API. It loads again when `version` changes, after lost events or changed rights, and some seconds after an
 * error. A hidden tab waits with that until it is visible.
 */
export function useResource<Data>(
  live: LiveData,
  path: string | undefined,
  version?: unknown,
): Resource<Data> {
  const [loaded, setLoaded] = useState<Loaded<Data>>();
  const epoch = useObservable(live.epoch);
  const request = useRef<() => void>(undefined);
  useEffect(() => {
    if (path === undefined) return undefined;
    const loader = createLoader(async (isOpen) => {
      try {
        const data = await live.api.get<Data>(path, 0);
        if (isOpen()) setLoaded({ path, data });
        return true;
      } catch (cause) {
        const isMissing = cause instanceof ApiError && [400, 403, 404].includes(cause.status);
        const failure = { path, error: messageOf(cause), isMissing };
        if (isOpen()) setLoaded((last) => ({ ...(last?.path === path && !isMissing && last), ...failure }));
        return isMissing;
      }
    });
    request.current = loader.request;
    return loader.close;
  }, [live, path]);
  useEffect(() => request.current?.(), [live, path, version, epoch]);
  const { data, error, isMissing = false } = (loaded?.path === path && loaded) || {};
  return { data, error, isMissing };
}

/** Runs `load` on request, one at a time and with a pause. `load` returns false when it must be repeated. */
function createLoader(load: (isOpen: () => boolean) => Promise<boolean>) {
  const closed = new AbortController();
  const isOpen = () => !closed.signal.aborted;
  let [isWanted, isBusy, isFirst] = [false, false, true];
  const run = async () => {
    if (!isWanted || isBusy || !isOpen() || (document.hidden && !isFirst)) return;
    [isWanted, isBusy, isFirst] = [false, true, false];
    const isDone = await load(isOpen);
    isWanted ||= !isDone;
    await new Promise((resolve) => setTimeout(resolve, isDone ? PAUSE_MS : RETRY_EVERY_MS));
    isBusy = false;
    void run();
  };
  document.addEventListener('visibilitychange', () => void run(), { signal: closed.signal });
  return {
    request: () => {
      isWanted = true;
      void run();
    },
    close: () => closed.abort(),
  };
}

/** Keeps these parts of `live` loaded while the component is shown. */
export function useParts(live: LiveData, ...parts: readonly Part[]): void {
  const names = parts.join();
  useEffect(() => live.watch(parts), [live, names]);
}
