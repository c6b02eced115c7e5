import { type TestRepository } from '@whoosh/workspace/testing';
import { openVerifier, type VerifierOptions } from '../src/verify.ts';

/** The verifier ends with the repository. */
export function verifierOf(origin: TestRepository, changed: Partial<VerifierOptions> = {}) {
  return origin.use(openVerifier({ ...origin.options(changed), ...changed }));
}
