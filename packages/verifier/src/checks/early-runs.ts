/** Runs that begin before their result is needed, beside other work. Without them, the same runs happen later, one after another. */
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { hasNoTests, isPass } from './domain/judge-run.ts';
import { runChecksAlone } from './run-checks.ts';
import { type RunSlot, type RunSlots } from './run-slots.ts';
import { type ChecksOptions, type CommitRun, type RunRequest } from './types.ts';

/** Example: `listen EADDRINUSE: address already in use :::3000`. */
const PORT_CONFLICT = /EADDRINUSE|address already in use/i;

export type GetSlot = (slots: RunSlots) => Promise<RunSlot | undefined> | RunSlot | undefined;

export class EarlyRuns {
  /** How many runs have got a slot, and how many of them have ended. */
  readonly counts = { begun: 0, ended: 0 };
  readonly #options: ChecksOptions;
  /** The runs for `take`, by their requests. */
  readonly #kept = new Map<string, Promise<CommitRun | undefined>>();
  #stop = new AbortController();

  constructor(options: ChecksOptions) {
    this.#options = options;
  }

  get isSeparate(): boolean {
    return this.#options.slots?.isSeparate === true;
  }

  /** Without networks of their own, the servers of one checkout could answer the tests of another. */
  get isAllowed(): boolean {
    const { slots, plan } = this.#options;
    return (
      slots !== undefined && (this.isSeparate || (plan.setup === undefined && plan.services.length === 0))
    );
  }

  /** As `run`, and keeps the result for `take`. A request that got no slot can be made again. */
  start(request: RunRequest): Promise<CommitRun | undefined> {
    return this.#kept.getOrInsertComputed(keyOf(request), async (key) => {
      const run = await this.run(request, this.#stop.signal);
      if (run === undefined) this.#kept.delete(key);
      return run;
    });
  }

  /** Each run is given once, so a request that is repeated on purpose gets a new one. All runs end when it takes longer than `waitMs`. */
  async take(request: RunRequest, waitMs?: number): Promise<CommitRun | undefined> {
    using _timer = waitMs === undefined ? undefined : setTimeout(() => void this.stop(), waitMs);
    const run = await this.#kept.get(keyOf(request));
    this.#kept.delete(keyOf(request));
    return run;
  }

  /** Ends the runs of `start`. The results of finished ones stay. */
  async stop(): Promise<void> {
    this.#stop.abort();
    this.#stop = new AbortController();
    await Promise.all(this.#kept.values());
  }

  /** Returns undefined when no slot is free, and when the run is stopped. Never rejects. */
  async run(
    request: RunRequest,
    stop: AbortSignal,
    getSlot: GetSlot = (slots) => slots.take(),
  ): Promise<CommitRun | undefined> {
    const { slots, log } = this.#options;
    try {
      await using resources = new AsyncDisposableStack();
      const slot = resources.use(slots && this.isAllowed ? await getSlot(slots) : undefined);
      if (slot === undefined || stop.aborted) return undefined;
      const folder = join(this.#options.folder, `early-${(this.counts.begun += 1)}`);
      resources.defer(() => void (this.counts.ended += 1));
      resources.defer(() => deleteFolder(folder));
      const signal = AbortSignal.any([this.#options.signal, slot.signal, stop]);
      return await runChecksAlone({ ...this.#options, folder, signal, report: () => undefined }, request);
    } catch (error) {
      if (!stop.aborted) log.info({ err: error, commit: request.commit }, 'early run not finished');
      return undefined;
    }
  }

  /** Such a run can even pass, against the server of another one. */
  hasPortConflict({ texts, repeats }: CommitRun): boolean {
    const all = [...texts.values(), ...repeats.map(({ text }) => text)];
    return !this.isSeparate && all.some((text) => PORT_CONFLICT.test(text));
  }
}

export function hasPassed(run: CommitRun): boolean {
  const runs = [...run.outcomes.values(), ...run.repeats];
  return run.missing.length === 0 && runs.every((each) => isPass(each) || hasNoTests(each));
}

function keyOf({ commit, checks, only, times }: RunRequest): string {
  return JSON.stringify([commit, checks.map(({ name }) => name), only, times]);
}
