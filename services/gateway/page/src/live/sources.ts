/** Where each part of `LiveData` comes from. */
import { ApiError } from './api.ts';
import type { EntityMap, Entity } from './entity-map.ts';
import { type Observable } from './observable.ts';
import { readsAll, type Session } from './rights.ts';
import {
  type Agent,
  type BackbeatStatus,
  type DeadLetter,
  type Health,
  type StoredReport,
  type Task,
  type Council,
  type Deployment,
  type Repository,
  type ScalingOperation,
  type Team,
} from './views.ts';

export interface Reader {
  readonly get: <Data>(path: string) => Promise<Data>;
  readonly list: <Item>(path: string, itemsMax?: number) => Promise<{ items: Item[]; isCut: boolean }>;
}

/** What the sources fill. */
interface Loaded {
  readonly session: Observable<Session | undefined>;
  readonly version: Observable<string>;
  readonly repositories: EntityMap<Repository>;
  readonly tasks: EntityMap<Task>;
  readonly areTasksCut: Observable<boolean>;
  readonly councils: EntityMap<Council>;
  readonly teams: EntityMap<Team>;
  readonly deployments: EntityMap<Deployment>;
  readonly agents: EntityMap<Agent>;
  readonly scaling: EntityMap<ScalingOperation>;
  readonly backbeat: Observable<BackbeatStatus | undefined>;
  readonly deadLetters: Observable<readonly DeadLetter[] | undefined>;
  readonly health: Observable<Health | undefined>;
  setSession(session: Session): void;
  addReports(reports: readonly StoredReport[]): void;
}

interface Source {
  readonly load: (live: Loaded, read: Reader) => Promise<void>;
  /** For what changes without an event. Only visible tabs ask. */
  readonly everyMs?: number;
}

export const RECENT_MAX = 200;

/** The keys are the names that the user sees. */
export const SOURCES = {
  session: { load: async (live, read) => live.setSession(await read.get('/api/v1/session')) },
  version: {
    load: async ({ version }, read) => version.set((await read.get<{ version: string }>('/health')).version),
  },
  repositories: listOf('/api/v1/repositories', (live) => live.repositories),
  tasks: {
    load: async (live, read) => {
      const { items, isCut } = await read.list<Task>('/api/v1/tasks?unfinished=true');
      live.tasks.putList(items);
      live.areTasksCut.set(isCut);
    },
  },
  councils: listOf('/api/v1/councils', (live) => live.councils, RECENT_MAX),
  teams: listOf('/api/v1/teams', (live) => live.teams, RECENT_MAX),
  deployments: listOf('/api/v1/deployments', (live) => live.deployments, RECENT_MAX),
  agents: {
    everyMs: 60_000,
    load: async ({ agents }, read) => {
      const { items } = await read.list<Agent>('/api/v1/agents');
      agents.putList(items);
      // The end of a discovered agent is no event.
      const listed = new Set(items.map(({ id }) => id));
      agents.forget(({ id, source }) => source === 'discovered' && !listed.has(id));
    },
  },
  // One page only, so that a fleet of thousands of agents does not use up the rate limit.
  'online agents': { everyMs: 5_000, load: pageOfAgents('status=online') },
  'working agents': { everyMs: 60_000, load: pageOfAgents('status=online&source=deployed') },
  'scaling operations': {
    load: async (live, read) => {
      if (!readsAll(live.session.value)) return;
      const list = listOf('/api/v1/scaling/operations', () => live.scaling, RECENT_MAX);
      await list.load(live, read).catch((error: unknown) => {
        if (!(error instanceof ApiError && error.code === 'disabled')) throw error;
      });
    },
  },
  BarReports: {
    load: async (live, read) =>
      live.addReports(
        (await read.get<{ items: StoredReport[] }>('/api/v1/backbeat/reports?limit=200')).items,
      ),
  },
  BACKBEAT: {
    everyMs: 3_000,
    load: async ({ backbeat }, read) =>
      backbeat.set(await read.get<BackbeatStatus>('/api/v1/backbeat/status')),
  },
  'dead letters': {
    everyMs: 20_000,
    load: async ({ deadLetters }, read) =>
      deadLetters.set((await read.get<{ items: DeadLetter[] }>('/api/v1/dead-letters?limit=50')).items),
  },
  health: {
    everyMs: 20_000,
    load: async ({ health }, read) => health.set(await read.get<Health>('/admin/health/details')),
  },
} satisfies Record<string, Source>;

export type Part = keyof typeof SOURCES;

export function sourceOf(part: Part): Source {
  return SOURCES[part];
}

function listOf<View extends Entity>(
  path: string,
  mapOf: (live: Loaded) => EntityMap<View>,
  itemsMax?: number,
): Source {
  return {
    load: async (live, read) => mapOf(live).putList((await read.list<View>(path, itemsMax)).items),
  };
}

function pageOfAgents(filter: string): Source['load'] {
  return async ({ agents }, read) =>
    agents.put((await read.get<{ items: Agent[] }>(`/api/v1/agents?${filter}&limit=200`)).items);
}
