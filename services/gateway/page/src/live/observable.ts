import { useEffect, useState } from 'preact/hooks';

/** A value that calls its subscribers when it changes. */
export class Observable<Value> {
  #value: Value;
  readonly #subscribers = new Set<() => void>();

  constructor(value: Value) {
    this.#value = value;
  }

  get value(): Value {
    return this.#value;
  }

  set(value: Value): void {
    if (Object.is(value, this.#value)) return;
    this.#value = value;
    for (const subscriber of this.#subscribers) subscriber();
  }

  update(change: (value: Value) => Value): void {
    this.set(change(this.#value));
  }

  subscribe(subscriber: () => void): () => void {
    this.#subscribers.add(subscriber);
    return () => this.#subscribers.delete(subscriber);
  }
}

/** Returns the value, and renders the component again when it changes. */
export function useObservable<Value>(observable: Observable<Value>): Value {
  const [, render] = useState(0);
  const { value } = observable;
  useEffect(() => {
    const update = () => render((count) => count + 1);
    // An effect runs some time after the rendering.
    if (!Object.is(observable.value, value)) update();
    return observable.subscribe(update);
  }, [observable]);
  return value;
}

/** Returns the time, and renders the component again in this interval, for texts such as "5 s ago". */
export function useNow(everyMs = 1_000): number {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return now;
}

/** Returns a number that increases in this interval. It stands still without an interval. */
export function useTick(everyMs: number | undefined): number {
  const [tick, setTick] = useState(0);
  useEffect(() => {
    if (everyMs === undefined) return undefined;
    const timer = setInterval(() => setTick((count) => count + 1), everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
  return tick;
}
