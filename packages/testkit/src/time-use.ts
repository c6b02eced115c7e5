/** Where the time of a test file goes. `file-setup.ts` hands it to the report at the end of a run. */

/** The seconds and the number of uses, by fixture. `waiting` stands for `until`. */
export type TimeUse = Record<string, { seconds: number; count: number }>;

let used: TimeUse = {};
let depth = 0;

/** Each moment counts once: work that begins during other measured work belongs to that one. */
export async function timed<T>(name: string, work: () => Promise<T>): Promise<T> {
  const [isOuter, startedMs] = [depth === 0, performance.now()];
  depth += 1;
  try {
    return await work();
  } finally {
    depth -= 1;
    if (isOuter) {
      const entry = (used[name] ??= { seconds: 0, count: 0 });
      entry.seconds += (performance.now() - startedMs) / 1_000;
      entry.count += 1;
    }
  }
}

export function takeTimeUse(): TimeUse {
  const taken = used;
  used = {};
  return taken;
}
