import { type Bus } from '@whoosh/bus';
import { type CloudEvent, repositories, STREAMS } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { openTestEnvironment } from '@whoosh/outbox/testing';
import {
  ForgeWatch,
  type GiteaPerson,
  type GiteaProxy,
  ON_GITEA,
  openTestForge,
  type Person,
  startGiteaProxy,
  TestClock,
  type TestForge,
  type TestGitea,
  type TestNats,
  until,
  usesGitea,
} from '@whoosh/testkit';
import { TestRunner } from 'vitest';
import pg from 'pg';
import { type Monitor } from '../src/monitor.ts';
import { controlClock } from './gitea-clock.ts';
import { type MonitorAddresses, type MonitorTestOptions, runMonitor } from './monitor-options.ts';

export const REPO = 'acme/orders';

/** `until` for a predicate that asks the forge. Each request to a real Gitea costs some milliseconds of processor time. */
export const untilInForge: typeof until = (predicate, options) =>
  until(predicate, { everyMs: 100, ...options });

/** By default, the tags of the running test count. A hook passes the test itself, or `ON_GITEA`. */
export interface EnvironmentOptions {
  readonly tags?: readonly string[] | undefined;
  /** The repository has no commit. */
  readonly empty?: boolean;
}

/** Broker, database, forge and what a test wants to look at them with. */
export interface IntakeEnvironment extends AsyncDisposable {
  readonly nats: TestNats;
  readonly forge: TestForge;
  /** The monitor's calls to the forge, unless the test is `ON_GITEA`. */
  readonly calls: ForgeWatch;
  /** Only a test `ON_GITEA` has it. */
  readonly gitea: TestGitea;
  /** Only a test `ON_GITEA` has it. The monitor reaches Gitea through it. People do not. */
  readonly proxy: GiteaProxy;
  readonly clock: TestClock;
  /** The token of WHOOSH's own user, `whoosh`, and the forge as this user sees it. */
  readonly token: string;
  readonly ownForge: Forge;
  /** The administrator `operator`. */
  readonly admin: Person;
  /** Has write access to the repository. */
  readonly dev: Person;
  /** The forge's id of the repository. */
  readonly giteaId: number;
  readonly databaseUrl: string;
  readonly sql: pg.Pool;
  /** A client of the bus that is none of our services. */
  readonly bus: Bus;
  /** Every event that reached the stream, in its order. */
  readonly events: CloudEvent[];
  readonly addresses: MonitorAddresses;
  startMonitor(options?: MonitorTestOptions): Promise<Monitor>;
  /** Adds a repository to WHOOSH, and returns its id when it is active. Then it has the standard labels. */
  addRepository(fullName?: string): Promise<string>;
  /** Sets how far the forge's clock is ahead of ours. */
  setForgeClock(offsetMs: number): Promise<void>;
  /** Runs `work` while the monitor cannot reach the forge, so that it sees the changes all at once. */
  whilePaused<T>(work: () => Promise<T>): Promise<T>;
  /** The forge's times have whole seconds. Waits until they are this much later than now. */
  untilLater(seconds: number): Promise<void>;
  /** Waits until the monitor has asked for this many further pages of changed issues. */
  untilPolled(pages: number): Promise<void>;
  /** Until a label that is set now counts for the present text of an issue, although its author has no write access. */
  untilTextIsKnown(number: number): Promise<void>;
}

export async function openIntakeEnvironment(given: EnvironmentOptions = {}): Promise<IntakeEnvironment> {
  const options = { ...given, tags: given.tags ?? TestRunner.getCurrentTest()?.tags };
  const streams = Object.keys(STREAMS) as (keyof typeof STREAMS)[];
  const { resources, nats, databaseUrl, bus } = await openTestEnvironment({ service: 'test', streams });
  const clock = resources.use(new TestClock({ skips: !usesGitea(options) }));
  const { forge, proxy, ...world } = await openWorld(resources, clock, options);
  const isOnGitea = options.tags?.includes('gitea') === true;
  const onlyOnGitea = <Part>(part: Part | undefined): Part => {
    if (!isOnGitea || part === undefined) throw new Error('Give this test the option ON_GITEA.');
    return part;
  };
  const calls = new ForgeWatch();
  const own = await forge.connect('whoosh', proxy?.url);
  const addresses: MonitorAddresses = {
    nats: nats.url,
    database: databaseUrl,
    gitea: proxy?.url ?? 'http://forge.invalid',
    token: own.token,
    clock,
    ...(!isOnGitea && { forges: { forge: calls.of(own.forge) } }),
  };
  const sql = new pg.Pool({ connectionString: databaseUrl, max: 2 });
  sql.on('error', () => {});
  resources.defer(() => sql.end());
  const events: CloudEvent[] = [];
  bus.connection.subscribe('whoosh.v1.event.>', {
    callback: (_error, message) => void events.push(message.json<CloudEvent>()),
  });
  await bus.flush();
  const untilPolled = async (pages: number) => {
    const polled = () => proxy?.count('GET /repos/issues/search') ?? calls.count('searchIssues');
    const wanted = polled() + pages;
    await until(() => polled() >= wanted, { describe: `${pages} pages of polls` });
  };
  return {
    ...world,
    nats,
    forge,
    calls,
    get gitea() {
      return onlyOnGitea(forge.gitea);
    },
    get proxy() {
      return onlyOnGitea(proxy);
    },
    clock,
    token: own.token,
    ownForge: own.forge,
    admin: forge.admin,
    databaseUrl,
    sql,
    bus,
    events,
    addresses,
    async startMonitor(given = {}) {
      const second =
        given.reviewer === undefined ? undefined : await forge.connect(given.reviewer, proxy?.url);
      const forges = addresses.forges && second && { ...addresses.forges, reviewer: second.forge };
      return runMonitor({ ...addresses, ...(forges && { forges }), reviewerToken: second?.token, ...given });
    },
    addRepository: (fullName = REPO) => addRepository(bus, fullName),
    whilePaused: (work) => (proxy ?? calls).whilePaused(work),
    async untilLater(seconds) {
      const wantedMs = (Math.floor(clock.now() / 1_000) + seconds) * 1_000;
      await until(() => clock.now() >= wantedMs);
    },
    untilPolled,
    async untilTextIsKnown(number) {
      // A poll has at most two pages here, so one has begun and ended by then.
      await untilPolled(4);
      // The forge's times have whole seconds.
      const query = `select 1 from issue_texts where number = $1 and updated_at < date_trunc('second', $2::timestamptz)`;
      const isKnown = async () => (await sql.query(query, [number, new Date(clock.now())])).rowCount === 1;
      await until(isKnown, { describe: `the text of #${number} is known` });
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** For a file whose tests all need the real Gitea. Its people can send any request. */
export type GiteaEnvironment = IntakeEnvironment & { readonly admin: GiteaPerson; readonly dev: GiteaPerson };

export async function openGiteaEnvironment(): Promise<GiteaEnvironment> {
  const environment = await openIntakeEnvironment(ON_GITEA);
  return Object.assign(environment, { admin: environment.gitea.admin, dev: environment.gitea.as('dev') });
}

/** The forge with the repository and its users. */
async function openWorld(resources: AsyncDisposableStack, clock: TestClock, options: EnvironmentOptions) {
  let offsetMs = 0;
  const forge = resources.use(await openTestForge(usesGitea(options), { now: () => clock.now() + offsetMs }));
  const { gitea, admin } = forge;
  const proxy = gitea && resources.use(await startGiteaProxy(gitea.url));
  await forge.createOrganization('acme');
  const { id: giteaId } = await forge.createRepository(REPO, { empty: options.empty ?? false });
  const dev = await forge.createUser('dev');
  await forge.createUser('whoosh');
  await admin.addCollaborator(REPO, 'whoosh', 'admin');
  await admin.addCollaborator(REPO, 'dev', 'write');
  const setForgeClock =
    gitea && proxy ? controlClock(gitea, proxy) : async (ms: number) => void (offsetMs = ms);
  return { forge, proxy, giteaId, dev, setForgeClock };
}

async function addRepository(bus: Bus, fullName: string): Promise<string> {
  const request = { full_name: fullName, monitor_issues: true, chorus_labels_only: true };
  const { id } = await bus.call(repositories.addRepository, request);
  const isActive = async () => (await bus.call(repositories.getRepository, { id })).sync_status === 'active';
  await until(isActive, { describe: `${fullName} is active` });
  return id;
}

/** A status comment counts as one comment for each of its texts, oldest first. */
export function textsOf(comments: readonly { readonly body: string }[]): string[] {
  return comments.flatMap(({ body }) => body.split(/(?<=\n<!-- whoosh:\S+ -->)\n\n/).toReversed());
}
