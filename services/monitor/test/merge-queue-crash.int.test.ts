/** The monitor's process is killed at each step of the merge queue. */
import { join } from 'node:path';
import {
  crashPoints,
  type ProxiedRequest,
  type ServiceProcess,
  startServiceProcess,
  until,
} from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { openGiteaEnvironment, REPO } from './running-monitor.ts';
import { RunningQueue } from './running-queue.ts';

const MAIN = join(import.meta.dirname, '../src/main.ts');
/** For one restart and the step after it. */
const STEP_TIMEOUT_MS = 60_000;

/** In the order in which the first pull request meets them. */
const ALL_KILLS: readonly (readonly [step: string, request: RegExp, when: 'before' | 'after'])[] = [
  ['admission', /^GET .*\/contents\/\.whoosh\.yaml$/, 'after'],
  ['turn', /^GET .*\/commits$/, 'before'],
  ['update', /^POST .*\/update$/, 'before'],
  ['update', /^POST .*\/update$/, 'after'],
  ['start of the run', /^POST .*\/statuses\//, 'after'],
  ['end of the checks', /^GET .*\/dependencies$/, 'before'],
  ['merge', /^POST .*\/merge$/, 'before'],
  ['merge', /^POST .*\/merge$/, 'after'],
  ['comment', /^PATCH .*\/issues\/comments\//, 'after'],
];
const KILLS = crashPoints(ALL_KILLS, 3);

test(
  `after kills ${KILLS.map(([step, , when]) => `${when} ${step}`).join(', ')}, each pull request is merged once, in its order, on a checked commit`,
  { timeout: 400_000 },
  async () => {
    await using on = await openGiteaEnvironment();
    const queue = new RunningQueue(on);
    const start = () =>
      startServiceProcess(MAIN, {
        NATS_URL: on.nats.url,
        WHOOSH_DATABASE_URL: on.databaseUrl,
        WHOOSH_GITEA_BASE_URL: on.proxy.url,
        WHOOSH_GITEA_TOKEN: on.token,
        WHOOSH_MONITOR_POLL_INTERVAL: '500ms',
        WHOOSH_ADMIN_PORT: '0',
        LOG_LEVEL: 'error',
      });
    let monitor: ServiceProcess = await start();
    await using resources = new AsyncDisposableStack();
    resources.defer(() => monitor[Symbol.asyncDispose]());
    await queue.watch();
    const pulls = [await queue.open(), await queue.open()] as const;
    const base = await queue.pushToBase({ '.whoosh.yaml': 'merge: approved\n' });

    const killed: string[] = [];
    let restarted: Promise<unknown> = Promise.resolve();
    let isRunning = true;
    const kill = async (step: string, when: string): Promise<never> => {
      killed.push(`${when} ${step}`);
      const victim = monitor;
      isRunning = false;
      await victim[Symbol.asyncDispose]();
      restarted = start().then((started) => (monitor = started));
      isRunning = true;
      throw new Error('The client has gone.');
    };
    const next = ({ method, path }: ProxiedRequest) => {
      const planned = KILLS[killed.length];
      return isRunning && planned?.[1].test(`${method} ${path}`) ? planned : undefined;
    };
    using _kills = on.proxy.intercept(async (request, forward) => {
      const [step, , when] = next(request) ?? [];
      if (step === undefined || when === undefined) return forward();
      if (when === 'after') {
        const response = await forward();
        // Gitea refuses a merge while it looks for conflicts.
        if (response.status >= 400 || next(request) === undefined) return response;
      }
      await restarted;
      return kill(step, when);
    });
    await on.proxy.whilePaused(async () => {
      for (const pull of pulls) await queue.approve(pull);
    });

    for (const [index, [step, , when]] of KILLS.entries()) {
      await until(() => killed.length > index, { timeoutMs: STEP_TIMEOUT_MS }).catch(
        async (cause: unknown) => {
          const entries = JSON.stringify(await queue.entries().catch(String));
          throw new Error(`The kill "${when} ${step}" was not reached. The queue: ${entries}`, { cause });
        },
      );
    }
    for (const pull of pulls) {
      const said = await queue.untilSaid(pull, ': merged.');
      expect([said.length, await queue.feedback(pull)]).toEqual([1, []]);
    }
    await restarted;
    expect(killed).toEqual(KILLS.map(([step, , when]) => `${when} ${step}`));
    const [between = '', second = ''] = await queue.parents('main');
    const [oldest, first = ''] = await queue.parents(between);
    expect([oldest, await queue.parents(first), await queue.parents(second)]).toEqual([
      base,
      [pulls[0].head, base],
      [pulls[1].head, between],
    ]);
    expect(new Set(queue.checked)).toEqual(new Set([first, second]));
    const updates = killed.includes('before update') ? 3 : 2;
    expect(on.proxy.count(`POST /repos/${REPO}/pulls/*/update`)).toBe(updates);
  },
);
