import { CallError, environments } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { WakeSignal } from '@whoosh/lifecycle';
import { type Service } from '../../base/service.ts';
import { type InstallSettings } from '../../config.ts';
import { type SecretStore } from '../../repositories/secrets/store.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { ArchiveStore } from './archive-store.ts';
import { readRequester } from './callers.ts';
import { runSummary, runView, type RunWithoutReport } from './domain/run.ts';
import { getRunWork, revealSecrets, submitRun, writeArchivePart } from './host-calls.ts';
import { servePlanChoices } from './plan-choices.ts';
import { reconcileRuns } from './reconcile-runs.ts';
import { cancelSetup, requestInstall, startSetup } from './request-calls.ts';
import * as runStore from './run-store.ts';

export interface RunNeeds {
  readonly forge: Forge;
  readonly secrets: Pick<SecretStore, 'read'>;
  readonly installs: InstallSettings;
  /** The checks of this head of a pull request have ended. */
  readonly onChecked: (repositoryId: string, commit: string) => Promise<void>;
  /** The acceptance tests on the branch of a project have ended. */
  readonly onTested: (repositoryId: string) => Promise<void>;
}

/** Runs without a coding agent, and the archives of their installs. The result starts the job that deploys new runs. */
export function wireEnvironments(service: Service, needs: RunNeeds): () => void {
  const { forge, secrets, installs, onChecked, onTested } = needs;
  const { bus, db, clock, whileWork } = service;
  const archives = new ArchiveStore(db, installs);
  const wake = new WakeSignal();
  const onEnded = async ({ repositoryId, head }: RunWithoutReport): Promise<void> =>
    head &&
    (head.branch === head.base_branch ? onTested(repositoryId) : onChecked(repositoryId, head.commit));
  const deps = { ...service, archives, forge, secrets, onEnded, onChanged: () => wake.wake() };

  bus.serve(environments.startSetup, startSetup(deps));
  bus.serve(environments.cancelSetup, cancelSetup(deps));
  bus.serve(environments.requestInstall, requestInstall(deps));
  bus.serve(environments.listRuns, async ({ repository_id: id, ...filter }) => {
    await repositoryStore.get(db, id);
    return { items: (await runStore.list(db, id, filter)).map(runSummary) };
  });
  bus.serve(environments.getRun, async ({ id }) => {
    const run = await runStore.find(db, id);
    if (run === undefined) throw new CallError('not_found', `There is no run ${id}.`, { details: { id } });
    return runView(run);
  });

  servePlanChoices(service);
  bus.serve(environments.getRunWork, getRunWork(deps));
  bus.serve(environments.revealSecrets, revealSecrets(deps));
  bus.serve(environments.submitRun, submitRun(deps));

  bus.serve(environments.writeArchivePart, writeArchivePart(deps));
  bus.serve(environments.openArchive, async ({ key }, { principal }) => {
    const { repositoryId } = await readRequester(deps, principal);
    const archive = await archives.use(repositoryId, key, clock.now());
    if (archive === undefined) throw new CallError('not_found', 'This install has no archive.');
    return archive;
  });
  bus.serve(environments.readArchivePart, async ({ archive_id: id, part }) => {
    const data = await archives.readPart(id, part);
    if (data === undefined) throw new CallError('not_found', 'The archive has been deleted.');
    return { data: data.toString('base64') };
  });

  // All replicas do this without a lock, because each step changes nothing a second time.
  whileWork(
    'runs',
    runStore.hasUnreleasedRuns,
    () => reconcileRuns({ ...deps, installMsMax: installs.msMax }),
    wake,
  );
  return () => wake.wake();
}
