import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { assert } from '@whoosh/stdx';
import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf, verifyChange } from './open-verifier.ts';

export interface Example {
  readonly checks: readonly string[];
  readonly base: Readonly<Record<string, string>>;
  /** Null deletes a file. */
  readonly change: Readonly<Record<string, string | null>>;
  readonly plan?: Partial<EnvironmentPlan>;
  readonly timeoutMs?: number;
}

/** Runs the checks of a change and its proof, with real git and real commands. `runs` has the titles of all checks that ran. */
export async function proveChange({ checks: lines, base, change: files, plan, timeoutMs }: Example) {
  await using origin = await TestRepository.create({ checks: checksOf(lines), ...plan }, base);
  const { checks: results, proof } = await verifyChange(verifierOf(origin, timeoutMs ? { timeoutMs } : {}), {
    base: origin.main,
    head: origin.commit(files),
    proof: { title: 'Fix it' },
  });
  assert(proof, 'a proof was requested');
  const runs = origin.transcript.filter(({ status }) => status === 'running').map(({ title }) => title);
  return { ...proof, results, note: proof.note ?? '', runs };
}
