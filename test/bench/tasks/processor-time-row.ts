import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '@whoosh/testkit';
import { processorSeconds } from '../../counts/processor-time.ts';
import { UserRepository } from '../../main-workflow/user-repository.ts';
import { baselineOf, startRelease } from '../release.ts';
import { faultsOf, IS_SHORT, type Row, scaled } from '../row.ts';
import { IN_SANDBOX, startWorkingWhoosh, type WorkingWhoosh } from '../systems/working-whoosh.ts';

const RELEASE = '36e944f0';
export const TASKS = scaled(12);
const WAIT = { timeoutMs: 300_000, everyMs: 500 };
/** For the comments that follow a ready pull request, and the webhooks that they cause. */
const SETTLE_MS = IS_SHORT ? 0 : 2_000;

export interface Cost {
  readonly processorMs: number;
  readonly seconds: number;
  readonly doubled: number;
}

export async function costPerTask(whoosh: WorkingWhoosh, name: string): Promise<Cost> {
  // The time of the processes in a sandbox reaches no parent, so the whole machine counts.
  const used = (): number =>
    cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0) / 1_000 -
    (processorSeconds({ gitea: whoosh.giteaServer.pid }).get('gitea') ?? Number.NaN);
  const repository = await (await UserRepository.create(whoosh, name, { 'README.md': 'Hello\n' })).watch();
  const pulls = () => repository.api<{ draft: boolean }[]>('GET', '/pulls?state=all&limit=50');
  let ordered = 0;
  const work = async (count: number) => {
    for (const end = ordered + count; ordered < end; ordered += 1)
      await repository.order(`echo 1 > file-${ordered}.txt`);
    await until(async () => (await pulls()).filter(({ draft }) => !draft).length >= ordered, WAIT);
    const running = () => whoosh.database.query(`select from deployments where status <> 'removed'`);
    await until(async () => (await running()).rowCount === 0, WAIT);
    await delay(SETTLE_MS);
  };
  // The first task fills the caches.
  if (!IS_SHORT) await work(1);
  const [before, startedMs] = [used(), performance.now()];
  await work(TASKS);
  return {
    processorMs: Math.round(((used() - before) * 1_000) / TASKS),
    seconds: Math.round((performance.now() - startedMs - SETTLE_MS) / 100) / 10,
    doubled: (await pulls()).length - ordered,
  };
}

async function costNow(): Promise<Cost> {
  await using whoosh = await startWorkingWhoosh(IN_SANDBOX);
  return await costPerTask(whoosh, 'many');
}

async function costOfRelease(): Promise<Cost> {
  await using release = await startRelease(RELEASE);
  return await costPerTask(release, 'many-of-release');
}

export const processorTime: Row = {
  name: 'M14',
  subject: 'tasks',
  method: `${TASKS} such tasks are opened at once. The whole machine counts, without Gitea, until each pull request is ready and each agent has ended. The release has no sandbox.`,
  async measure() {
    const [now, release] = [await costNow(), await costOfRelease()];
    return {
      lines: [
        {
          what: 'processor time per task',
          figure: now.processorMs,
          unit: 'ms',
          baseline: { what: baselineOf(RELEASE), figure: release.processorMs },
          aim: { ratioMax: 0.4 },
        },
        {
          what: `${TASKS} tasks at once, until all are ready`,
          figure: now.seconds,
          unit: 's',
          baseline: { what: baselineOf(RELEASE), figure: release.seconds },
        },
      ],
      figures: { tasks: TASKS, processor_ms: now.processorMs, seconds: now.seconds },
      baseline: { processor_ms: release.processorMs, seconds: release.seconds },
      faults: faultsOf({ 'doubled pull requests': now.doubled }),
    };
  },
};
