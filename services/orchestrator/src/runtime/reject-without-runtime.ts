import { type Bus } from '@whoosh/bus';
import { assignments, type CallContract, CallError, scaling } from '@whoosh/contracts';

const CALLS = [scaling, assignments]
  .flatMap((area) => Object.values(area) as unknown[])
  .filter((value): value is CallContract => (value as { kind?: unknown } | null)?.kind === 'call');

/** Rejects all calls about scaling and assignments, because this installation can start no agents. */
export function rejectWithoutRuntime(bus: Bus, reason: string): void {
  const reject = () =>
    Promise.reject(new CallError('disabled', `This installation starts no agents: ${reason}.`));
  for (const call of CALLS) bus.serve(call, reject);
}
