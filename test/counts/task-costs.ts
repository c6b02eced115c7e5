/** What a trivial task costs, from its label until its pull request is ready and its agent has ended. */
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '@whoosh/testkit';
import { addRepository, openTask, REPOSITORY } from '../main-workflow/main-workflow.ts';
import { type CountedWhoosh, type Counts, startCountedWhoosh, type Tally } from './counted-whoosh.ts';

const TASKS_MS_MAX = 180_000;
const FIRST_SCAN_MS = 2_000;
/** For what follows the last change of state, such as comments, the webhooks that they cause, and the poll that reads them. */
const SETTLE_MS = 10_000;

export interface Costs {
  /** Without what an idle system does in the same time. */
  readonly perTask: Counts;
  readonly perIdleSecond: Counts;
  readonly seconds: number;
}

export interface CostOptions {
  readonly tasks: number;
  readonly atOnce: number;
  readonly idleSeconds: number;
  readonly env?: Readonly<Record<string, string>>;
}

export async function measureCosts({ tasks, atOnce, idleSeconds, env }: CostOptions): Promise<Costs> {
  await using counted = await startCountedWhoosh({
    DEV_AGENTS: '0',
    DEV_PULSES: '1',
    WHOOSH_COMPOSER_MAX_TEAM_SIZE: '1',
    ...env,
  });
  await addRepository(counted.whoosh);
  await delay(FIRST_SCAN_MS);
  const idle = await during(counted, () => delay(idleSeconds * 1_000));
  // The first task fills the caches.
  await runTasks(counted, ['first'], 1);
  const names = Array.from({ length: tasks }, (_, index) => `total-${index}`);
  const work = await during(counted, () => runTasks(counted, names, atOnce));
  const perIdleSecond = combine(idle.counts, idle.counts, (count) => count / idle.seconds);
  return {
    perTask: combine(work.counts, perIdleSecond, (count, rate) => (count - rate * work.seconds) / tasks),
    perIdleSecond,
    seconds: work.seconds,
  };
}

export function total(tally: Tally): number {
  return [...tally.values()].reduce((sum, count) => sum + count, 0);
}

/** Does `atOnce` tasks at a time, and waits until nothing is left to do for any of them. */
async function runTasks({ whoosh, database }: CountedWhoosh, names: readonly string[], atOnce: number) {
  const wait = { timeoutMs: TASKS_MS_MAX, everyMs: 250 };
  const areRemoved = async () =>
    (await database.query(`select from deployments where status <> 'removed'`)).rowCount === 0;
  const says = (text: RegExp) => async (issue: number) => {
    const isSaid = async () =>
      (await whoosh.gitea.comments(REPOSITORY, issue)).some(({ body }) => text.test(body));
    await until(isSaid, { ...wait, describe: `a comment on #${issue} matches ${text}` });
  };
  const issues: number[] = [];
  for (const [index, name] of names.entries()) {
    issues.push(await openTask(whoosh, `src/${name}.ts`));
    if ((index + 1) % atOnce === 0) await Promise.all(issues.slice(-atOnce).map(says(/Pull request #\d+/)));
  }
  for (const issue of issues) await says(/Pull request #\d+\*\* is ready/)(issue);
  await until(areRemoved, { ...wait, describe: 'the agents have ended' });
  await delay(SETTLE_MS);
}

async function during(
  counted: CountedWhoosh,
  work: () => Promise<void>,
): Promise<{ counts: Counts; seconds: number }> {
  const before = await counted.counts();
  const startedMs = performance.now();
  await work();
  const seconds = (performance.now() - startedMs) / 1_000;
  return { counts: combine(await counted.counts(), before, (after, earlier) => after - earlier), seconds };
}

function combine(left: Counts, right: Counts, value: (left: number, right: number) => number): Counts {
  const of = (kind: keyof Counts): Tally =>
    new Map([...left[kind]].map(([name, count]) => [name, value(count, right[kind].get(name) ?? 0)]));
  return {
    statements: of('statements'),
    commits: of('commits'),
    events: of('events'),
    calls: of('calls'),
    giteaRequests: of('giteaRequests'),
    gitProcesses: of('gitProcesses'),
    processorSeconds: of('processorSeconds'),
  };
}

/** Lists each kind with its total, and its parts with the largest first. */
export function describeCounts(counts: Partial<Counts>, factor = 1): string {
  const line = (count: number, name: string) => `${(count * factor).toFixed(2).padStart(9)} ${name}`;
  return Object.entries(counts)
    .flatMap(([kind, tally]) => [
      `\n${line(total(tally), kind.toUpperCase())}`,
      ...[...tally]
        .filter(([, count]) => count > 0)
        .sort(([, a], [, b]) => b - a)
        .map(([name, count]) => line(count, name.slice(0, 260))),
    ])
    .join('\n');
}
