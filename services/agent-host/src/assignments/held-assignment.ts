import { type ReplyOf, type assignments } from '@whoosh/contracts';
import { type AgentSession, type Rest, RestError, tokenValidityMs } from '@whoosh/deployed-agent';
import { ElapsedTime, pause } from '@whoosh/lifecycle';
import { type Log, outsideTrace } from '@whoosh/lifecycle/telemetry';
import { type WorkSession } from '../run-round.ts';
import { withRetry } from '../with-retry.ts';

/** After a cancel, the coding agent must end within 10 s. */
const CHECK_INTERVAL_MS = 3_000;

type Accepted = ReplyOf<typeof assignments.acceptAssignment>;

export interface HeldAssignmentOptions {
  readonly session: Pick<AgentSession, 'agentId' | 'rest' | 'restWith'>;
  readonly assignment: assignments.AssignmentView & { readonly seat: assignments.AssignedSeat };
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** An accepted assignment: it has the tokens for this task, and aborts {@link lost} when another agent has got the task. */
export class HeldAssignment implements WorkSession, AsyncDisposable {
  readonly agentId: string;
  readonly role: string;
  readonly taskId: string;
  readonly rest: Rest;
  readonly #options: HeldAssignmentOptions;
  readonly #lost = new AbortController();
  readonly #closing = new AbortController();
  readonly #watching: Promise<void>;
  #accepted: Accepted;
  #tokenAge = new ElapsedTime();

  private constructor(options: HeldAssignmentOptions, accepted: Accepted) {
    const { session, assignment } = options;
    this.agentId = session.agentId;
    this.role = assignment.seat.role;
    this.taskId = assignment.task_id;
    this.rest = session.restWith({ token: () => this.token, renewToken: () => this.#renew() });
    this.#options = options;
    this.#accepted = accepted;
    this.#watching = outsideTrace(() => this.#watch());
  }

  static async accept(options: HeldAssignmentOptions): Promise<HeldAssignment> {
    const { session, assignment, signal, log } = options;
    const accepted = await withRetry(() => session.rest.acceptAssignment(assignment), signal, log);
    return new HeldAssignment(options, accepted);
  }

  get token(): string {
    return this.#accepted.token ?? '';
  }

  get modelToken(): string | undefined {
    return this.#accepted.model_token;
  }

  get traceparent(): string | undefined {
    return this.#accepted.traceparent;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing.abort();
    await this.#watching;
  }

  async #watch(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted && !this.lost.aborted) {
      await pause(CHECK_INTERVAL_MS, signal);
      if (signal.aborted) return;
      try {
        if (!(await this.#isHeld())) this.#lose('the assignment has ended');
      } catch (cause) {
        if (cause instanceof RestError && !cause.isRetryable) this.#lose(cause.message);
      }
    }
  }

  async #isHeld(): Promise<boolean> {
    const { session, assignment } = this.#options;
    if (this.#tokenAge.ms >= tokenValidityMs(this.token) / 2) {
      await this.#renew();
      return true;
    }
    const { status, epoch } = await session.rest.readAssignment(assignment.id);
    return status === 'accepted' && epoch === assignment.epoch;
  }

  /** Rejects when the lease has ended. */
  async #renew(): Promise<void> {
    const { session, assignment } = this.#options;
    const age = new ElapsedTime();
    this.#accepted = await session.rest.acceptAssignment(assignment);
    this.#tokenAge = age;
  }

  #lose(reason: string): void {
    this.#options.log.info({ assignment: this.#options.assignment.id, reason }, 'assignment lost');
    this.#lost.abort();
  }
}
