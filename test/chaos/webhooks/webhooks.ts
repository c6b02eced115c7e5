/**
 * `make chaos PART=webhooks SEED=7 EVENTS=10000`: issues change this often, while Gitea's deliveries are dropped, doubled, delayed and reordered.
 * Afterwards each task must equal its issue, and each accepted delivery about a comment must have one event.
 */
import { Random } from '@whoosh/stdx';
import { GiteaRefusal, until } from '@whoosh/testkit';
import { REPOSITORY } from '../../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { storedMessages } from '../suite/collect-record.ts';
import { settled } from '../suite/settled.ts';
import { LAST_COMMENT, startDeliveryRelay } from './delivery-relay.ts';
import { type IssueState, judgeTasks, judgeWebhooks, type WebhookRecord } from './webhook-rules.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const EVENTS = Number(process.env['EVENTS'] ?? 10_000);
const ISSUES = 100;
const DEVELOPERS = 4;
const COMMENT_PROBABILITY = 0.1;
const FAULTS = { random: new Random(SEED), drop: 0.2, double: 0.2, delay: 0.1 };
/** On a busy machine, the monitor reads some ten issues per second. */
const SETTLE_TIMEOUT_MS = 900_000;
/** Without agents, and with polling for the dropped deliveries. */
const ENV = {
  DEV_AGENTS: '0',
  DEV_PULSES: '1',
  WHOOSH_AGENT_RUNTIME: 'none',
  WHOOSH_SERVER_RATE_LIMIT_PER_MINUTE: '1000000',
};

const violations = await run();
for (const violation of violations.slice(0, 40)) console.log(`     BROKEN ${violation}`);
process.exit(violations.length === 0 ? 0 : 1);

async function run(): Promise<readonly string[]> {
  await using relay = await startDeliveryRelay();
  await using whoosh = await startWhoosh({ env: { ...ENV, ...relay.env } });
  // Every issue becomes a task.
  await whoosh.rest.post('/api/v1/repositories', { full_name: REPOSITORY, chorus_labels_only: false });
  const numbers: number[] = [];
  for (let at = 0; at < ISSUES; at += 1) {
    const issue = await whoosh.gitea.open(REPOSITORY, { title: `Issue ${at}`, body: '', labels: [] });
    numbers.push(issue.number);
  }
  const areTasksEqual = async () => [...judgeTasks(await states(whoosh))].length === 0;
  const patience = { timeoutMs: SETTLE_TIMEOUT_MS, everyMs: 1_000 };
  // WHOOSH ignores an issue that is closed before its first reading.
  await until(areTasksEqual, { ...patience, describe: 'a task for each issue' });
  relay.forwardTo(whoosh.run.file().gateway, FAULTS);
  const startedMs = performance.now();
  await Promise.all(
    Array.from({ length: DEVELOPERS }, (_, at) => changeIssues(whoosh, numbers, new Random(SEED + at))),
  );
  await whoosh.gitea.send('POST', `/repos/${REPOSITORY}/issues/${numbers[0]}/comments`, {
    body: LAST_COMMENT,
  });
  await until(() => relay.hasSeenLast, { ...patience, describe: 'the deliveries of Gitea' });
  await relay.stopForwarding();
  const { attempts } = relay;
  const changedMs = performance.now();
  await until(areTasksEqual, patience).catch(() => undefined);
  const seconds = (ms: number) => Math.round(ms / 1_000);
  const results = [...Map.groupBy(attempts, ({ status, outcome }) => status ?? outcome)];
  console.log(
    `     ${EVENTS} changes in ${seconds(changedMs - startedMs)} s, all tasks were equal to their issues ${seconds(performance.now() - changedMs)} s later`,
  );
  console.log(`     deliveries: ${results.map(([result, own]) => `${own.length} × ${result}`).join(', ')}`);
  const unfinished = await settled(whoosh);
  return [
    ...unfinished,
    ...judgeWebhooks({ ...(await states(whoosh)), attempts, events: await commentedDeliveries(whoosh) }),
  ];
}

async function changeIssues(
  { gitea }: RunningWhoosh,
  numbers: readonly number[],
  random: Random,
): Promise<void> {
  for (let at = 0; at < EVENTS / DEVELOPERS; at += 1) {
    const number = random.pick(numbers);
    if (random.chance(COMMENT_PROBABILITY)) {
      await gitea.send('POST', `/repos/${REPOSITORY}/issues/${number}/comments`, { body: `Remark ${at}` });
    } else {
      const change = random.chance(0.2)
        ? { state: random.pick(['open', 'closed']) }
        : { title: `Issue ${number}, change ${random.int(0, 1_000_000)}` };
      await gitea.edit(REPOSITORY, number, change).catch(async (error: unknown) => {
        // Gitea itself can fail one of several changes that arrive at once.
        if (!(error instanceof GiteaRefusal) || error.status !== 500) throw error;
        console.log(`     Gitea failed ${JSON.stringify(change)} of #${number}, which is sent again`);
        await gitea.edit(REPOSITORY, number, change);
      });
    }
  }
}

async function states({ gitea, database }: RunningWhoosh): Promise<Pick<WebhookRecord, 'issues' | 'tasks'>> {
  const issues: IssueState[] = [];
  for (let page = 1; page <= Math.ceil(ISSUES / 50) + 1; page += 1) {
    const path = `/repos/${REPOSITORY}/issues?state=all&type=issues&limit=50&page=${page}`;
    for (const { number, title, state } of await gitea.send<IssueState[]>('GET', path))
      issues.push({ number, title, state });
  }
  const { rows: tasks } = await database.query<IssueState>(
    'select number, title, issue_state as state from tasks where removed_at is null',
  );
  return { issues, tasks };
}

async function commentedDeliveries({ nats }: RunningWhoosh): Promise<readonly string[]> {
  const events = await storedMessages(nats, 'WHOOSH_EVENTS');
  return events
    .filter(({ subject }) => subject.startsWith('whoosh.v1.event.issue.commented.'))
    .map(({ text }) => (JSON.parse(text) as { data: { delivery_id: string } }).data.delivery_id);
}
