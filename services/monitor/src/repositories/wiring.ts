import { repositories as contract } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { SCHEDULE_INTERVAL_MS, type Service, TRIM_INTERVAL_MS } from '../base/service.ts';
import { type MonitorSettings } from '../config.ts';
import { addRepository } from './calls/add-repository.ts';
import { ensureRepositoryLabels } from './calls/ensure-repository-labels.ts';
import { getRepositoryImage } from './calls/get-repository-image.ts';
import { getRepository } from './calls/get-repository.ts';
import { listAvailableRepositories } from './calls/list-available-repositories.ts';
import { listRepositories } from './calls/list-repositories.ts';
import { removeRepository } from './calls/remove-repository.ts';
import { repositoryLogs } from './calls/repository-logs.ts';
import { syncRepository } from './calls/sync-repository.ts';
import { updateRepository } from './calls/update-repository.ts';
import { type Repository } from './domain/repository.ts';
import { repositoryType } from './entity.ts';
import { RepositoryChecker } from './repository-checker.ts';
import { RepositoryStore } from './store.ts';
import { SyncLogStore } from './sync-log-store.ts';

/** What repositories need of the intake. */
export interface RepositoryIntake {
  readonly scanNow: () => void;
  readonly beginTriggerEvents: (repository: Repository) => Promise<void>;
  /** Ends the tasks of a removed repository. */
  readonly endTasks: (repository: Repository, reason: string) => Promise<void>;
}

interface Needs extends RepositoryIntake, Pick<MonitorSettings, 'webhook' | 'checkIntervalMs'> {
  readonly forge: Forge;
}

const LOGS_KEPT_MS = 30 * 24 * 3_600_000;
/** A busy repository writes an entry with each poll. */
const LOGS_KEPT_PER_REPOSITORY = 2_000;

export function serveRepositories(service: Service, needs: Needs): void {
  const { bus, db, writer, clock, timers, newId, log, lockFor, every, whileWork } = service;
  const { forge, scanNow, beginTriggerEvents, endTasks, webhook, checkIntervalMs: intervalMs } = needs;
  const repositories = new RepositoryStore();
  const logs = new SyncLogStore();
  const stored = { db, writer, clock, repositories, repositoryType: repositoryType(repositories) };
  bus.serve(contract.addRepository, addRepository({ ...stored, forge, newId, scanNow, beginTriggerEvents }));
  bus.serve(contract.listRepositories, listRepositories(db, repositories));
  bus.serve(contract.listRepositoryNames, async () => ({
    items: (await repositories.names(db)).map(({ id, fullName }) => ({ id, full_name: fullName })),
  }));
  bus.serve(contract.getRepository, getRepository(db, repositories));
  bus.serve(contract.getRepositoryImage, getRepositoryImage(db, forge, repositories));
  bus.serve(contract.updateRepository, updateRepository({ ...stored, scanNow }));
  bus.serve(contract.removeRepository, removeRepository(stored));
  bus.serve(contract.syncRepository, syncRepository({ ...stored, scanNow }));
  bus.serve(contract.ensureLabels, ensureRepositoryLabels(db, forge, repositories));
  bus.serve(contract.repositoryLogs, repositoryLogs(db, repositories, logs));
  bus.serve(contract.listAvailableRepositories, listAvailableRepositories({ db, forge, repositories }));

  // The first scan creates the webhook too, so both jobs run in the same replica.
  const lock = lockFor('monitor-scans');
  const checker = new RepositoryChecker({
    ...stored,
    forge,
    log,
    webhook,
    lock,
    timers,
    intervalMs,
    endTasks,
  });
  whileWork(
    'repository checks',
    checker.hasWork,
    () => checker.tick(),
    undefined,
    Math.min(SCHEDULE_INTERVAL_MS, intervalMs),
  );
  every('sync log', TRIM_INTERVAL_MS, () =>
    logs.trim(db, { before: clock.now() - LOGS_KEPT_MS, keptPerRepository: LOGS_KEPT_PER_REPOSITORY }),
  );
}
