/** Lists all configuration errors at once, so that the operator needs only one restart. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  /** One sentence per problem. Names variables and rules, never values. */
  readonly problems: readonly string[];

  constructor(problems: readonly string[]) {
    super(`invalid configuration:\n${problems.map((problem) => `  - ${problem}`).join('\n')}`);
    this.problems = problems;
  }
}
