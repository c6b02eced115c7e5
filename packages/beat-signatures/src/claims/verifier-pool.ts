import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { batchOf, type ToVerify, type Trust } from './verify-batch.ts';

/**
 * One thread verifies about 10,000 signatures per second. More threads would take the cores from the beat.
 */
const THREADS_MAX = 4;
/** Batches of one thread: the present one, and the next one without a pause. */
const BATCHES_PER_THREAD_MAX = 2;
/** The worker has the same file type as this file. An installed package contains only JavaScript. */
const WORKER = new URL(
  import.meta.url.endsWith('.ts') ? './verify-worker.ts' : './verify-worker.js',
  import.meta.url,
);
const HEAP = { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 8 } as const;

interface Thread {
  readonly worker: Worker;
  readonly asked: Map<number, PromiseWithResolvers<Uint8Array>>;
}

/** Worker threads that verify signatures, so that the thread that reads claims is not delayed. */
export class VerifierPool implements AsyncDisposable {
  readonly #trust: Trust;
  readonly #size: number;
  readonly #threads = new Set<Thread>();
  #lastId = 0;
  #isClosed = false;

  constructor(trust: Trust, size = Math.max(1, Math.min(THREADS_MAX, availableParallelism() - 1))) {
    this.#trust = trust;
    this.#size = size;
  }

  /** Number of running threads. They start when they are needed, and again after a crash. */
  get threads(): number {
    return this.#threads.size;
  }

  get batchesInFlight(): number {
    let count = 0;
    for (const { asked } of this.#threads) count += asked.size;
    return count;
  }

  /** False while every thread has its maximum of batches. */
  get hasRoom(): boolean {
    return this.batchesInFlight < this.#size * BATCHES_PER_THREAD_MAX;
  }

  /**
   * Returns one byte per question: 1 for a valid signature. Rejects when the thread crashes; call it again
   * then.
   */
  verify(questions: readonly ToVerify[]): Promise<Uint8Array> {
    if (this.#isClosed) return Promise.reject(new Error('the verifiers are closed'));
    const thread = this.#idlest();
    const id = (this.#lastId += 1);
    const answer = Promise.withResolvers<Uint8Array>();
    thread.asked.set(id, answer);
    const batch = batchOf(questions);
    thread.worker.postMessage({ id, batch }, [
      batch.payloads.buffer,
      batch.ends.buffer,
      batch.signatures.buffer,
      batch.keyIndices.buffer,
    ]);
    return answer.promise;
  }

  /** Stops the threads. Their questions reject, and the next question starts new threads. */
  async killThreads(): Promise<void> {
    await Promise.all([...this.#threads].map(({ worker }) => worker.terminate()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await this.killThreads();
  }

  #idlest(): Thread {
    const [first] = [...this.#threads].toSorted((a, b) => a.asked.size - b.asked.size);
    return first === undefined || (first.asked.size > 0 && this.#threads.size < this.#size)
      ? this.#start()
      : first;
  }

  #start(): Thread {
    const worker = new Worker(WORKER, {
      workerData: this.#trust,
      resourceLimits: HEAP,
      argv: [],
    });
    const thread: Thread = { worker, asked: new Map() };
    this.#threads.add(thread);
    worker.on('message', ({ id, verdicts }: { id: number; verdicts: Uint8Array }) => {
      thread.asked.get(id)?.resolve(verdicts);
      thread.asked.delete(id);
    });
    const end = (cause: unknown): void => {
      this.#threads.delete(thread);
      for (const { reject } of thread.asked.values())
        reject(new Error('a verifier thread has ended', { cause }));
      thread.asked.clear();
    };
    worker.on('error', end);
    worker.on('exit', (code) => end(new Error(`it ended with code ${code}`)));
    return thread;
  }
}
