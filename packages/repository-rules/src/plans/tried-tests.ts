/** What the acceptance tests of a plan did when the host of their author ran them. The author's answer begins with a marker that says it. */
export interface TriedTests {
  /** Equal commands count once. */
  readonly all: number;
  /** They fail as they should before their steps. */
  readonly failing: number;
  readonly passing: number;
  /** They do not end, or fail for a reason of their own. */
  readonly broken: number;
}

const MARKER = /^<!-- whoosh:tried:(\d+):(\d+):(\d+):(\d+) -->/;

/** Only the host writes the marker, so one at the beginning of the agent's text is removed. */
export function withTriedTests(text: string, tried: TriedTests | undefined): string {
  if (tried === undefined) return text.replaceAll('<!-- whoosh:tried:', '<!-- agent:');
  const { all, failing, passing, broken } = tried;
  return `<!-- whoosh:tried:${all}:${failing}:${passing}:${broken} -->\n${describeTriedTests(tried)}\n\n${text}`;
}

export function readTriedTests(text: string): TriedTests | undefined {
  const [all, failing = 0, passing = 0, broken = 0] = MARKER.exec(text)?.slice(1).map(Number) ?? [];
  return all === undefined ? undefined : { all, failing, passing, broken };
}

export function describeTriedTests({ all, failing, passing, broken }: TriedTests): string {
  const part = (count: number, one: string, several: string) =>
    count === 0 ? [] : [`${count} ${count === 1 ? one : several}`];
  const parts = [
    ...part(failing, 'fails, as expected before its step', 'fail, as expected before their steps'),
    ...part(passing, 'passes already', 'pass already'),
    ...part(broken, 'seems to be broken', 'seem to be broken'),
    ...part(all - failing - passing - broken, 'could not run', 'could not run'),
  ];
  return `WHOOSH has tried the council's acceptance tests: ${parts.join('; ')}.`;
}
