/** Sends generated requests to a running gateway, and collects the responses that its OpenAPI document does not allow. */
import { setTimeout as delay } from 'node:timers/promises';
import * as fc from 'fast-check';
import { type ApiDocument, type Operation, operationsOf } from './api-document.ts';
import { ResponseChecker } from './check-response.ts';
import { type FuzzRequest, requestFor, type Role } from './fuzz-request.ts';
import { type KnownValues } from './schema-values.ts';
import { type FuzzResponse, sendRequest } from './send-request.ts';

export interface FuzzOptions {
  readonly base: string;
  readonly document: ApiDocument;
  readonly tokens: Readonly<Record<Exclude<Role, 'none'>, string>>;
  readonly known: KnownValues;
  readonly seed: number;
  readonly requestsPerOperation: number;
}

export interface FuzzResult {
  readonly problems: readonly string[];
  /** The number of responses by status, for each operation. */
  readonly statuses: ReadonlyMap<string, ReadonlyMap<number, number>>;
}

const OPERATIONS_AT_ONCE = 4;
/** Each operation has its own seed. Otherwise all would get the same roles and errors in the same order. */
const SEEDS_PER_RUN = 1_000;
const ATTEMPTS_MAX = 3;
const SHOWN_CHARACTERS_MAX = 300;

export async function runFuzz(options: FuzzOptions): Promise<FuzzResult> {
  const { document, known, seed, requestsPerOperation: numRuns } = options;
  const checker = new ResponseChecker(document);
  const problems: string[] = [];
  const statuses = new Map<string, Map<number, number>>();
  const open = [...operationsOf(document).entries()];
  const work = async () => {
    for (let next = open.shift(); next !== undefined; next = open.shift()) {
      const [index, operation] = next;
      const counts = new Map<number, number>();
      statuses.set(`${operation.method} ${operation.path}`, counts);
      for (const request of await fc.sample(requestFor(operation, known), {
        seed: seed * SEEDS_PER_RUN + index,
        numRuns,
      })) {
        const response = await sendUntilAnswered(options, request);
        const status = response instanceof Error ? 0 : response.status;
        counts.set(status, (counts.get(status) ?? 0) + 1);
        const problem =
          response instanceof Error
            ? `no response: ${response.message}`
            : checker.check(operation, request, response);
        if (problem !== undefined) problems.push(describe(operation, request, status, problem));
      }
    }
  };
  await Promise.all(Array.from({ length: OPERATIONS_AT_ONCE }, work));
  return { problems, statuses };
}

/** Repeats a request that exceeded the rate limit, or that was not answered in time because the machine is busy. */
async function sendUntilAnswered(
  { base, tokens }: FuzzOptions,
  request: FuzzRequest,
): Promise<FuzzResponse | Error> {
  const token = request.role === 'none' ? undefined : tokens[request.role];
  for (let attempt = 1; ; attempt += 1) {
    const response = await sendRequest(base, request, token).catch((error: Error) => error);
    const isFinal = !(response instanceof Error) && response.status !== 429 && response.status !== 504;
    if (isFinal || attempt === ATTEMPTS_MAX) return response;
    const waitSeconds = response instanceof Error ? 0 : Number(response.headers['retry-after'] ?? 0);
    await delay(waitSeconds * 1_000);
  }
}

function describe(operation: Operation, request: FuzzRequest, status: number, problem: string): string {
  const shown = JSON.stringify({ ...request, json: undefined }).slice(0, SHOWN_CHARACTERS_MAX);
  return `${operation.method} ${operation.path} → ${status}: ${problem}\n  ${shown}`;
}
