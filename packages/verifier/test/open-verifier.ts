import { type TestRepository } from '@whoosh/workspace/testing';
import { type ResultStore, type VerifierOptions } from '../src/checks/types.ts';
import { Verifier } from '../src/checks/verifier.ts';
import { type VerifyRequest } from '../src/pipeline/types.ts';
import { Verification } from '../src/pipeline/verification.ts';

/** The verifier ends with the repository. */
export function verifierOf(origin: TestRepository, changed: Partial<VerifierOptions> = {}) {
  return origin.use(new Verifier({ ...origin.options(changed), ...changed }));
}

export async function verifyChange(verifier: Verifier, request: VerifyRequest) {
  return await (await Verification.open(verifier, request)).finish();
}

export function memoryStore(): ResultStore {
  const stored = new Map<string, string>();
  return {
    read: ({ commit, digest }) => Promise.resolve(stored.get(commit + digest) ?? null),
    write: ({ commit, digest }, result) => Promise.resolve(stored.set(commit + digest, result)),
  };
}
