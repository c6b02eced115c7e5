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
import { RepositoryChecker, type RepositoryCheckerOptions } from './repository-checker.ts';
import * as repositoryStore from './store.ts';
import * as syncLogStore from './sync-log-store.ts';

/** What repositories need of the intake. */
export interface RepositoryIntake {
  readonly scanNow: () => void;
  readonly beginTriggerEvents: (repository: Repository) => Promise<void>;
  /** Ends the tasks of a removed repository. */
  readonly endTasks: (repository: Repository, reason: string) => Promise<void>;
}

interface Needs extends RepositoryIntake, Pick<MonitorSettings, 'webhook' | 'checkIntervalMs'> {
  readonly forge: Forge;
  readonly labelSet: MonitorSettings['labels'];
  readonly onRead: RepositoryCheckerOptions['onRead'];
}

const LOGS_KEPT_MS = 30 * 24 * 3_600_000;
/** A busy repository writes an entry with each poll. */
const LOGS_KEPT_PER_REPOSITORY = 2_000;

export function serveRepositories(service: Service, needs: Needs): void {
  const { bus, db, clock, lockFor, every, whileWork } = service;
  const { checkIntervalMs: intervalMs } = needs;
  const deps = { ...service, ...needs };
  bus.serve(contract.addRepository, addRepository(deps));
  bus.serve(contract.listRepositories, listRepositories(db));
  bus.serve(contract.listRepositoryNames, async () => ({
    items: (await repositoryStore.names(db)).map(({ id, fullName }) => ({ id, full_name: fullName })),
  }));
  bus.serve(contract.getRepository, getRepository(db));
  bus.serve(contract.getRepositoryImage, getRepositoryImage(deps));
  bus.serve(contract.updateRepository, updateRepository(deps));
  bus.serve(contract.removeRepository, removeRepository(deps));
  bus.serve(contract.syncRepository, syncRepository(deps));
  bus.serve(contract.ensureLabels, ensureRepositoryLabels(deps));
  bus.serve(contract.repositoryLogs, repositoryLogs(db));
  bus.serve(contract.listAvailableRepositories, listAvailableRepositories(deps));

  // The first scan creates the webhook too, so both jobs run in the same replica.
  const lock = lockFor('monitor-scans');
  const checker = new RepositoryChecker({ ...deps, lock, intervalMs });
  whileWork(
    'repository checks',
    checker.hasWork,
    () => checker.tick(),
    undefined,
    Math.min(SCHEDULE_INTERVAL_MS, intervalMs),
  );
  every('sync log', TRIM_INTERVAL_MS, () =>
    syncLogStore.trim(db, {
      before: clock.now() - LOGS_KEPT_MS,
      keptPerRepository: LOGS_KEPT_PER_REPOSITORY,
    }),
  );
}
