import { type Bus, type HealthReport } from '@whoosh/bus';
import { type Secret } from '@whoosh/lifecycle/config';
import { CONSUMERS, history, teams } from '@whoosh/contracts';
import { type DB, databaseHealth, LockConnection } from '@whoosh/db';
import { EntityWriter, listHistory, RepositoryIds } from '@whoosh/outbox/entities';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { Inbox, OutboxRelay, OutboxWriter } from '@whoosh/outbox';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { Hlc, nodeSuffix } from 'hlc-ts';
import { type Kysely } from 'kysely';
import { TeamComposer } from './team-composer.ts';
import { type ComposerSettings } from './config.ts';
import { onAgent } from './consumers/agents.ts';
import { onTask } from './consumers/tasks.ts';
import { ignoresAgentEvent, ignoresTaskEvent } from './domain/ignored-events.ts';
import { createTeamType } from './entities.ts';
import { WaitingTeams } from './jobs/waiting-teams.ts';
import { analyzeTask } from './handlers/analyze-task.ts';
import { claimSeat } from './handlers/claim-seat.ts';
import { claimTask } from './handlers/claim-task.ts';
import { createTeam } from './handlers/create-team.ts';
import { getDecision } from './handlers/get-decision.ts';
import { getTeam } from './handlers/get-team.ts';
import { listTeams } from './handlers/list-teams.ts';
import { setTeamStatus } from './handlers/set-team-status.ts';
import { TaskJudge } from './language-model/task-judge.ts';
import { ComposerMetrics } from './metrics.ts';
import { findTeams } from './store/find-teams.ts';
import { ModelUsage } from './store/model-usage.ts';
import { TeamStore } from './store/teams.ts';

export interface ComposerOptions {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly databaseUrl: Secret;
  readonly settings: ComposerSettings;
  readonly instance: string;
  readonly log: Log;
  readonly registry: Registry;
}

export interface ComposerService extends AsyncDisposable {
  /** The state of this replica and of what it depends on, for `$SRV.STATS`. */
  health(): Promise<HealthReport>;
}

/** Starts the service: its calls, its consumers and its jobs. */
export async function startComposer(options: ComposerOptions): Promise<ComposerService> {
  const { bus, db, databaseUrl, log, registry } = options;
  await using resources = new AsyncDisposableStack();
  await bus.ensureStreams(['WHOOSH_EVENTS']);
  const locks = resources.use(new LockConnection({ url: databaseUrl, name: 'composer', log }));
  const relay = new OutboxRelay({
    service: 'composer',
    db,
    locks,
    bus,
    log,
    registry,
    retention: options.settings.retention,
  });
  resources.use(supervise('outbox relay', (signal) => relay.run(signal), { log }));
  const repositoryIds = new RepositoryIds({ db, bus, log, tables: ['teams'] });
  resources.use(supervise('repository ids', (signal) => repositoryIds.run(signal), { log }));
  const inbox = resources.use(new Inbox({ service: 'composer', db, bus, log, registry }));
  const parts = createParts(options, () => relay.wake());
  if (parts.judge !== undefined) resources.use(parts.judge);

  serveCalls(options, parts);
  await startConsumers(inbox, options, parts);
  resources.use(supervise('waiting teams', (signal) => parts.waiting.run(signal), { log }));

  await bus.flush();
  const started = resources.move();
  return {
    health: async () => {
      const database = await databaseHealth(db);
      const isConnected = bus.isConnected();
      const { isDegraded, ...inboxDetails } = await inbox.health();
      return {
        status: isConnected && database.state === 'ok' && !isDegraded ? 'ok' : 'degraded',
        dependencies: { database: database.state, bus: isConnected ? 'ok' : 'disconnected' },
        details: {
          database: database.statistics,
          outbox_lag_seconds: relay.lagSeconds(),
          inbox: inboxDetails,
        },
      };
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

type Parts = ReturnType<typeof createParts>;

/** What calls, consumers and jobs share. */
function createParts({ bus, db, settings, instance, log, registry }: ComposerOptions, onCommit: () => void) {
  const clock = systemClock;
  const metrics = new ComposerMetrics(registry);
  const store = new TeamStore();
  const hlc = new Hlc({ physicalMs: () => clock.now(), node: nodeSuffix(instance) });
  const outbox = new OutboxWriter({ service: 'composer', clock, hlc, newId });
  const writer = new EntityWriter({ service: 'composer', db, outbox, onCommit });
  const teamType = createTeamType({ store, metrics });
  const model = settings.languageModel;
  const judge =
    model && new TaskJudge({ settings: model, usage: new ModelUsage(db, model.limits), metrics, clock, log });
  const composer = new TeamComposer({
    bus,
    store,
    writer,
    teamType,
    settings,
    judge,
    metrics,
    clock,
    newId,
    log,
  });
  const { retryMs } = settings;
  const waiting = new WaitingTeams({ bus, db, store, composer, metrics, log, retryMs });
  return { clock, store, writer, teamType, judge, composer, waiting };
}

function serveCalls({ bus, db }: ComposerOptions, parts: Parts): void {
  bus.serve(teams.listTeams, listTeams({ db, ...parts }));
  bus.serve(teams.getTeam, getTeam({ db, ...parts }));
  bus.serve(teams.getDecision, getDecision({ db, ...parts }));
  bus.serve(teams.createTeam, createTeam({ bus, ...parts }));
  const claim = claimSeat({ bus, db, ...parts });
  bus.serve(teams.claimSeat, claim);
  bus.serve(teams.claimTask, claimTask({ bus, claim }));
  bus.serve(teams.analyzeTask, analyzeTask({ db, newId, ...parts }));
  bus.serve(teams.setTeamStatus, setTeamStatus(parts));
  bus.serve(
    history.listComposerHistory,
    listHistory({ db, service: 'composer', findEntities: findTeams(db) }),
  );
}

async function startConsumers(inbox: Inbox, { bus, db }: ComposerOptions, parts: Parts): Promise<void> {
  await inbox.consume(CONSUMERS['composer-tasks'], onTask({ bus, db, ...parts }), {
    openTasks: 'work',
    ignores: ignoresTaskEvent,
  });
  const onAvailable = () => parts.waiting.wake();
  await inbox.consume(CONSUMERS['composer-agents'], onAgent({ bus, db, onAvailable, ...parts }), {
    ignores: ignoresAgentEvent,
  });
}
