/** The round failed for a reason that the people at the issue must read. */
export class RoundFailure extends Error {
  override readonly name: string = 'RoundFailure';
}
