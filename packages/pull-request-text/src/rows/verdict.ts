/** What each state is as a commit status, and as the result that people read. */
export const STATES = {
  failure: { status: 'failure', result: 'failed' },
  /** Nothing has failed, but a check has no verdict, and that prevents a merge. */
  blocked: { status: 'failure', result: 'unknown' },
  pending: { status: 'pending', result: 'unknown' },
  success: { status: 'success', result: 'passed' },
  /** For people to read. It neither passes nor fails. */
  info: { status: 'success', result: 'info' },
} as const;

export interface Verdict {
  readonly state: keyof typeof STATES;
  /** Without a full stop at their ends. */
  readonly lines: readonly string[];
}

export const verdict = (state: Verdict['state'], ...lines: string[]): Verdict => ({ state, lines });

export const REVIEWS = {
  approved: { state: 'success', label: 'No blocking defect found' },
  changes_requested: { state: 'failure', label: 'Changes needed' },
} as const;

export function worstOf(
  ...all: readonly Verdict[]
): Verdict & { readonly state: Exclude<Verdict['state'], 'info'> } {
  const worst = (['failure', 'blocked', 'pending'] as const).find((state) =>
    all.some((each) => each.state === state),
  );
  return { state: worst ?? 'success', lines: all.flatMap(({ lines }) => lines) };
}
