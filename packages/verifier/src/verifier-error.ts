/** The verification cannot go on. The message is written for the people who wait for its result. */
export class VerifierError extends Error {
  override readonly name = 'VerifierError';
}
