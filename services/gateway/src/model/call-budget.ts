import { setTimeout as wait } from 'node:timers/promises';
import { type Bus } from '@whoosh/bus';
import { CallError, type Principal, type RequestOf, usage } from '@whoosh/contracts';
import { backoffMs } from '@whoosh/stdx';
import { type CallCost } from './domain/call-cost.ts';
import { type Log } from '../http/error-handler.ts';

/** When all attempts fail, the orchestrator counts the reservation in full. */
const SETTLE_ATTEMPTS_MAX = 4;
const SETTLE_BACKOFF = { baseMs: 250, maxMs: 2_000 };

/** Reserves the cost of a model call and settles it. */
export class CallBudget {
  readonly #bus: Bus;
  readonly #log: Log;
  readonly #settling = new Set<Promise<void>>();

  constructor(bus: Bus, log: Log) {
    this.#bus = bus;
    this.#log = log;
  }

  /** Returns false when the call was reserved before, by this or another gateway. */
  async reserve(call: RequestOf<typeof usage.reserveUsage>, principal: Principal): Promise<boolean> {
    const { brief_id: _brief, plan_number: _plan, ...withoutProject } = call;
    const { endpoint: _, ...plain } = withoutProject;
    const reserve = async (request: typeof call) =>
      this.#bus.call(usage.reserveUsage, request, { principal });
    const earlier = call.brief_id === undefined ? [plain] : [withoutProject, plain];
    return (await orWithoutNewFields(reserve, call, ...earlier)).is_repeated !== true;
  }

  /** Settles in the background, because the agent needs no answer. */
  settle(id: string, cost: CallCost, principal: Principal): void {
    const settling = this.#settle(id, cost, principal).finally(() => this.#settling.delete(settling));
    this.#settling.add(settling);
  }

  /** Resolves when all calls that have ended are settled. */
  async settled(): Promise<void> {
    await Promise.all(this.#settling);
  }

  async #settle(id: string, cost: CallCost, principal: Principal): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const settle = async (sent: CallCost) =>
          this.#bus.call(usage.settleUsage, { id, ...sent }, { principal });
        await orWithoutNewFields(settle, cost, { tokens: cost.tokens });
        return;
      } catch (cause) {
        if (attempt >= SETTLE_ATTEMPTS_MAX) {
          this.#log.warn(
            { err: cause, model_call: id },
            'model call not settled, its reservation counts in full',
          );
          return;
        }
        await wait(backoffMs(SETTLE_BACKOFF, attempt, Math.random()));
      }
    }
  }
}

/** During an update, an orchestrator of an older version can get the request. It rejects fields that it does not know. */
async function orWithoutNewFields<Request, Reply>(
  send: (request: Request) => Promise<Reply>,
  request: Request,
  ...[plain, ...plainer]: Request[]
): Promise<Reply> {
  try {
    return await send(request);
  } catch (cause) {
    if (plain !== undefined && cause instanceof CallError && cause.code === 'invalid_argument')
      return orWithoutNewFields(send, plain, ...plainer);
    throw cause;
  }
}
