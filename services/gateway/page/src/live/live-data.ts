import type {
  agents,
  backbeat,
  briefs,
  councils,
  deployments,
  gateway,
  repositories,
  scaling,
  tasks,
  teams,
} from '@whoosh/contracts';
import { activityOf, type Activity } from './activity.ts';
import { ApiError, messageOf, type Api } from './api.ts';
import { EntityMap, type Entity } from './entity-map.ts';
import { readEvents, type ConnectionState, type StreamEvent } from './event-stream.ts';
import { Observable } from './observable.ts';
import { addBeat, type ReceivedBeat } from './received-beats.ts';
import type { Session } from './rights.ts';
import { type Usage, type UsageSummary, usagePath } from './usage.ts';

export type Council = councils.CouncilView;
export type Artifact = councils.ArtifactView;
export type Team = teams.TeamView;
export type Task = tasks.TaskView;
export type Brief = briefs.BriefView;
export type BriefSummary = NonNullable<Task['brief']>;
export type Agent = agents.AgentView;
export type Deployment = deployments.DeploymentView;
export type ScalingOperation = scaling.ScalingOperationView;
export type Repository = repositories.RepositoryView;
export type Report = backbeat.BarReport;

export type StoredReport = Pick<backbeat.StoredReport, 'report' | 'recorded_at'>;
export type BackbeatStatus = gateway.BackbeatStatus;
export type DeadLetter = gateway.DeadLetter;
/** The part of `GET /admin/health/details` that the page shows. */
export type Health = Pick<gateway.HealthDetails, 'status' | 'problems'>;

/** What the page loads from the API, by the name that the user sees. */
export type Part =
  | 'session'
  | 'version'
  | 'repositories'
  | 'councils'
  | 'teams'
  | 'tasks'
  | 'agents'
  | 'deployments'
  | 'scaling operations'
  | 'BarReports'
  | 'BACKBEAT'
  | 'costs'
  | 'dead letters'
  | 'health';

const REPORTS_KEPT = 400;
const ACTIVITIES_KEPT = 200;
/** Agents change between idle and working without an event, so the page reads the online agents again. */
const ONLINE_AGENTS_EVERY_MS = 5_000;
const ALL_AGENTS_EVERY_MS = 60_000;
const PROBLEMS_EVERY_MS = 20_000;
const COSTS_EVERY_MS = 20_000;
export const RETRY_EVERY_MS = 10_000;

/** Everything that the page shows. It loads the lists once, and then applies the events to them. */
export class LiveData {
  readonly api: Api;
  /** Who is signed in. Undefined until it is loaded. */
  readonly session = new Observable<Session | undefined>(undefined);
  readonly councils = new EntityMap<Council>();
  readonly teams = new EntityMap<Team>();
  readonly tasks = new EntityMap<Task>();
  /** Only those that had an event or were shown. Each task has the summary of its brief. */
  readonly briefs = new EntityMap<Brief>();
  readonly agents = new EntityMap<Agent>();
  readonly deployments = new EntityMap<Deployment>();
  /** Empty where WHOOSH starts no agents. */
  readonly scaling = new EntityMap<ScalingOperation>();
  readonly repositories = new EntityMap<Repository>();
  /** What each task has cost, by the id of the task. */
  readonly costs = new Observable<ReadonlyMap<string, Usage>>(new Map());
  readonly reports = new Observable<readonly StoredReport[]>([]);
  readonly beats = new Observable<readonly ReceivedBeat[]>([]);
  readonly activity = new Observable<readonly Activity[]>([]);
  /** Undefined until they are loaded, and for users who are not admins. */
  readonly deadLetters = new Observable<readonly DeadLetter[] | undefined>(undefined);
  /** Undefined until it is loaded, and for users who are not admins. */
  readonly health = new Observable<Health | undefined>(undefined);
  readonly backbeat = new Observable<BackbeatStatus | undefined>(undefined);
  readonly connection = new Observable<ConnectionState>('connecting');
  /** When the connection was lost, Unix milliseconds. */
  readonly lostAtMs = new Observable<number | undefined>(undefined);
  /** The parts that were loaded at least once. */
  readonly loaded = new Observable<ReadonlySet<Part>>(new Set());
  /** The parts that could not be loaded, with the reason. */
  readonly errors = new Observable<ReadonlyMap<Part, string>>(new Map());
  readonly version = new Observable('');
  readonly #onUnauthorized: () => void;
  readonly #cleanups: (() => void)[] = [];
  readonly #loaders: Readonly<Record<Part, () => Promise<void>>>;

  constructor(api: Api, onUnauthorized: () => void) {
    this.api = api;
    this.#onUnauthorized = onUnauthorized;
    this.#loaders = {
      session: async () => this.session.set(await api.get<Session>('/api/v1/session')),
      version: async () => this.version.set((await api.get<{ version: string }>('/health')).version),
      repositories: async () => this.repositories.put(await api.list('/api/v1/repositories')),
      councils: async () => this.councils.put(await api.list('/api/v1/councils')),
      teams: async () => this.teams.put(await api.list('/api/v1/teams')),
      tasks: async () => this.tasks.put(await api.list('/api/v1/tasks')),
      agents: async () => {
        const agents = await api.list<Agent>('/api/v1/agents');
        this.agents.put(agents);
        this.agents.forgetMissing(agents, ({ source }) => source === 'discovered');
      },
      deployments: async () => this.deployments.put(await api.list('/api/v1/deployments')),
      'scaling operations': async () =>
        this.scaling.put((await unless('disabled', api.list('/api/v1/scaling/operations'))) ?? []),
      BarReports: async () =>
        this.#addReports(
          (await api.get<{ items: StoredReport[] }>('/api/v1/backbeat/reports?limit=200')).items,
        ),
      BACKBEAT: async () => this.backbeat.set(await api.get<BackbeatStatus>('/api/v1/backbeat/status')),
      costs: async () => {
        const { items } = await api.get<UsageSummary>(usagePath({ by: 'task' }));
        this.costs.set(new Map(items.map((item) => [item.name, item])));
      },
      'dead letters': async () => {
        const page = await forAdmins(api.get<{ items: DeadLetter[] }>('/api/v1/dead-letters?limit=50'));
        this.deadLetters.set(page?.items);
      },
      health: async () => this.health.set(await forAdmins(api.get<Health>('/admin/health/details'))),
    };
  }

  open(): void {
    this.#cleanups.push(
      readEvents({
        api: this.api,
        path: '/api/v1/events?beats=1',
        onEvent: (event) => this.#onEvent(event),
        onStateChange: (state) => this.#onStateChange(state),
        onUnauthorized: this.#onUnauthorized,
      }),
    );
    void this.loadAll();
    this.#every(ONLINE_AGENTS_EVERY_MS, () => this.#loadOnlineAgents());
    this.#every(ALL_AGENTS_EVERY_MS, () => this.load('agents'));
    this.#every(PROBLEMS_EVERY_MS, () => this.load('BACKBEAT', 'dead letters', 'health'));
    this.#every(COSTS_EVERY_MS, () => this.load('costs'));
    this.#every(RETRY_EVERY_MS, () => this.load(...this.errors.value.keys()));
  }

  close(): void {
    for (const cleanup of this.#cleanups) cleanup();
  }

  async loadAll(): Promise<void> {
    await this.load(...(Object.keys(this.#loaders) as Part[]));
  }

  /** Loads these parts again. An error is stored in `errors`; the data that was loaded before stays. */
  async load(...parts: readonly Part[]): Promise<void> {
    await Promise.all(parts.map((part) => this.#try(part, this.#loaders[part])));
  }

  /** Loads one page only, so that a fleet of thousands of agents does not use up the rate limit. */
  async #loadOnlineAgents(): Promise<void> {
    await this.#try('agents', async () => {
      const { items } = await this.api.get<{ items: Agent[] }>('/api/v1/agents?status=online&limit=200');
      this.agents.put(items);
    });
  }

  #every(ms: number, act: () => Promise<void>): void {
    const timer = setInterval(() => {
      if (document.visibilityState === 'visible' && !this.api.isLimited) void act();
    }, ms);
    this.#cleanups.push(() => clearInterval(timer));
  }

  async #try(part: Part, act: () => Promise<void>): Promise<void> {
    try {
      await act();
      if (!this.loaded.value.has(part)) this.loaded.update((loaded) => new Set([...loaded, part]));
      if (this.errors.value.has(part))
        this.errors.update((errors) => new Map([...errors].filter(([name]) => name !== part)));
    } catch (error) {
      const reason = messageOf(error);
      if (this.errors.value.get(part) !== reason)
        this.errors.update((errors) => new Map([...errors, [part, reason]]));
    }
  }

  #onStateChange(state: ConnectionState): void {
    const previous = this.connection.value;
    this.connection.set(state);
    this.lostAtMs.set(state === 'lost' ? (this.lostAtMs.value ?? Date.now()) : undefined);
    // The stream repeats the missed events. All that has no events is loaded again.
    if (state === 'live' && previous === 'lost') void this.loadAll();
  }

  #onEvent({ event, data }: StreamEvent): void {
    if (event === 'beat') this.#onBeat(data as backbeat.BeatFrame);
    else if (event === 'report')
      this.#addReports([{ report: data as Report, recorded_at: new Date().toISOString() }]);
    else if (event === 'reset') void this.loadAll();
    else this.#onChange(data as { id: string; type: string; time: string; data: Entity });
  }

  #onBeat(frame: backbeat.BeatFrame): void {
    const arrivedMs = performance.now();
    this.beats.update((beats) => addBeat(beats, frame, arrivedMs));
  }

  #addReports(reports: readonly StoredReport[]): void {
    this.reports.update((known) => {
      const byWindow = new Map([...known, ...reports].map((one) => [one.report.window_id, one]));
      const ordered = [...byWindow.values()].toSorted((a, b) => (a.recorded_at < b.recorded_at ? -1 : 1));
      return ordered.slice(-REPORTS_KEPT);
    });
  }

  #onChange(event: { id: string; type: string; time: string; data: Entity }): void {
    const noun = event.type.split('.')[1];
    if (noun === 'council') this.councils.put([event.data as Council]);
    else if (noun === 'team') this.teams.put([event.data as Team]);
    else if (noun === 'task') this.tasks.put([event.data as Task]);
    else if (noun === 'brief') this.briefs.put([event.data as Brief]);
    else if (noun === 'agent') this.agents.put([event.data as Agent]);
    else if (noun === 'deployment') this.deployments.put([event.data as Deployment]);
    else if (noun === 'scaling') this.scaling.put([event.data as ScalingOperation]);
    else if (noun === 'repository' && 'sync_status' in event.data)
      this.repositories.put([event.data as Repository]);
    const activity = activityOf(event);
    this.activity.update((known) =>
      [activity, ...known.filter(({ id }) => id !== activity.id)].slice(0, ACTIVITIES_KEPT),
    );
  }
}

/** Undefined when this user has no permission. */
function forAdmins<Data>(request: Promise<Data>): Promise<Data | undefined> {
  return unless('permission_denied', request);
}

/** Undefined when the request fails with this code. */
async function unless<Data>(code: string, request: Promise<Data>): Promise<Data | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof ApiError && error.code === code) return undefined;
    throw error;
  }
}
