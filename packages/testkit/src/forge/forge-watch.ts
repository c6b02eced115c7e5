/** Counts, delays and fails the calls to any forge. For the HTTP between the adapter and Gitea, there is `startGiteaProxy`. */
import { type Forge, ForgeError, type ForgeErrorKind, type ForgeRepository } from '@whoosh/forge';

type MethodsOf<Object> = {
  [Name in keyof Object]: Object[Name] extends (...given: never) => unknown ? Name : never;
}[keyof Object] &
  string;
type Part = Exclude<keyof ForgeRepository, MethodsOf<ForgeRepository>>;

/** Such as `searchIssues`, `get` or `pulls.create`. */
export type ForgeCall =
  | MethodsOf<Forge>
  | MethodsOf<ForgeRepository>
  | { [Name in Part]: `${Name}.${MethodsOf<ForgeRepository[Name]>}` }[Part];

export interface ForgeFault {
  readonly call: ForgeCall;
  /** Only the calls with this first argument, such as the number of an issue. */
  readonly of?: number | string;
  /** The default is `server_error`. */
  readonly kind?: ForgeErrorKind;
  readonly message?: string;
  /** The forge executes the call, and only the response is lost. */
  readonly takesEffect?: boolean;
  /** The default is every time. */
  readonly times?: number;
}

/** The other methods of a forge return promises. */
const LISTS: ReadonlySet<string> = new Set(['searchIssues', 'issues.list']);

export class ForgeWatch {
  readonly calls: { readonly call: ForgeCall; readonly given: readonly unknown[] }[] = [];
  #faults: { readonly fault: ForgeFault; left: number }[] = [];
  readonly #holds = new Set<{ readonly call: ForgeCall | undefined; readonly released: Promise<void> }>();
  readonly #running = new Set<Promise<unknown>>();

  /** The same forge, with its calls under this watch. */
  of(forge: Forge): Forge {
    const watched = this.#watch(forge, '');
    const own: Partial<Forge> = {
      within: (signal) => this.of(forge.within(signal)),
      repository: (id) => this.#watch(forge.repository(id), ''),
      isSystemUser: (login) => forge.isSystemUser(login),
    };
    return new Proxy(watched, { get: (_, name: keyof Forge) => own[name] ?? watched[name] });
  }

  /** @param of only the calls with this first argument */
  count(call: ForgeCall, of?: number | string): number {
    return this.calls.filter((each) => each.call === call && (of ?? each.given[0]) === each.given[0]).length;
  }

  /** Replaces all faults. */
  setFaults(...faults: ForgeFault[]): void {
    this.#faults = faults.map((fault) => ({ fault, left: fault.times ?? Infinity }));
  }

  /** These calls are counted, and then wait until the result is disposed. Without `call`, all do. */
  hold(call?: ForgeCall): Disposable {
    const { promise: released, resolve } = Promise.withResolvers<void>();
    const hold = { call, released };
    this.#holds.add(hold);
    return { [Symbol.dispose]: () => (this.#holds.delete(hold), resolve()) };
  }

  /** Runs `work` while no call is at the forge, so that the caller sees its changes all at once. */
  async whilePaused<T>(work: () => T | Promise<T>): Promise<T> {
    using _hold = this.hold();
    await Promise.allSettled(this.#running);
    return await work();
  }

  #watch<T extends object>(target: T, prefix: string): T {
    const get = (_: object, name: string | symbol): unknown => {
      const value: unknown = Reflect.get(target, name);
      const call = `${prefix}${String(name)}` as ForgeCall;
      if (typeof value === 'object' && value !== null) return this.#watch(value, `${call}.`);
      if (typeof value !== 'function') return value;
      const run = (given: unknown[]) =>
        this.#run(call, given, () => {
          const result = Reflect.apply(value, target, given) as AsyncIterable<unknown>;
          return LISTS.has(call) ? Array.fromAsync(result) : Promise.resolve(result);
        });
      if (!LISTS.has(call)) return (...given: unknown[]) => run(given);
      return async function* (...given: unknown[]) {
        yield* (await run(given)) as unknown[];
      };
    };
    return new Proxy<T>(target, { get });
  }

  async #run(call: ForgeCall, given: unknown[], forward: () => Promise<unknown>): Promise<unknown> {
    this.calls.push({ call, given });
    for (const hold of this.#holds) if ((hold.call ?? call) === call) await hold.released;
    const found = this.#faults.find(
      ({ fault, left }) => left > 0 && fault.call === call && (fault.of ?? given[0]) === given[0],
    );
    if (found !== undefined) found.left -= 1;
    const {
      kind = 'server_error',
      message = `The test lets ${call} fail.`,
      takesEffect,
    } = found?.fault ?? {};
    if (found === undefined || takesEffect === true) {
      const running = forward();
      this.#running.add(running);
      const result = await running.finally(() => this.#running.delete(running));
      if (found === undefined) return result;
    }
    throw new ForgeError(kind, message);
  }
}
