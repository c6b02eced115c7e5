import { type HealthReport } from '@whoosh/bus';
import { CONSUMERS, history, teams } from '@whoosh/contracts';
import { type ConnectedService } from '@whoosh/outbox';
import { listHistory, startEntityService } from '@whoosh/outbox/entities';
import { newId, supervise, systemClock } from '@whoosh/lifecycle';
import { type Parts } from './parts.ts';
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

export interface ComposerOptions extends ConnectedService {
  readonly settings: ComposerSettings;
}

export interface ComposerService extends AsyncDisposable {
  /** The state of this replica and of what it depends on, for `$SRV.STATS`. */
  health(): Promise<HealthReport>;
}

/** Starts the service: its calls, its consumers and its jobs. */
export async function startComposer(options: ComposerOptions): Promise<ComposerService> {
  const { bus, db, settings, log, registry } = options;
  await using resources = new AsyncDisposableStack();
  await bus.ensureStreams(['WHOOSH_EVENTS']);
  const { inbox, writer, health } = startEntityService(
    { ...options, service: 'composer', table: 'teams', retention: settings.retention },
    resources,
  );

  const clock = systemClock;
  const metrics = new ComposerMetrics(registry);
  const model = settings.languageModel;
  const judge =
    model && new TaskJudge({ settings: model, usage: new ModelUsage(db, model.limits), metrics, clock, log });
  if (judge !== undefined) resources.use(judge);
  const base = { bus, db, writer, teamType: createTeamType(metrics), metrics, clock, newId, log };
  const parts = { ...base, composer: new TeamComposer({ ...base, settings, judge }) };
  const waiting = new WaitingTeams({ ...parts, retryMs: settings.retryMs });

  serveCalls(parts);
  await inbox.consume(CONSUMERS['composer-tasks'], onTask(parts), {
    openTasks: 'work',
    ignores: ignoresTaskEvent,
  });
  const followAgents = onAgent({ ...parts, onAvailable: () => waiting.wake() });
  await inbox.consume(CONSUMERS['composer-agents'], followAgents, { ignores: ignoresAgentEvent });
  resources.use(supervise('waiting teams', (signal) => waiting.run(signal), { log }));

  await bus.flush();
  const started = resources.move();
  return { health, [Symbol.asyncDispose]: () => started.disposeAsync() };
}

function serveCalls(parts: Parts): void {
  const { bus, db } = parts;
  bus.serve(teams.listTeams, listTeams(parts));
  bus.serve(teams.getTeam, getTeam(parts));
  bus.serve(teams.getDecision, getDecision(parts));
  bus.serve(teams.createTeam, createTeam(parts));
  const claim = claimSeat(parts);
  bus.serve(teams.claimSeat, claim);
  bus.serve(teams.claimTask, claimTask({ bus, claim }));
  bus.serve(teams.analyzeTask, analyzeTask(parts));
  bus.serve(teams.setTeamStatus, setTeamStatus(parts));
  bus.serve(
    history.listComposerHistory,
    listHistory({ db, service: 'composer', findEntities: findTeams(db) }),
  );
}
