import { type Bus } from '@whoosh/bus';
import { type deployments, environments } from '@whoosh/contracts';
import { settleAll } from '@whoosh/lifecycle';
import { type Service } from '../../base/service.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type ArchiveStore } from './archive-store.ts';
import { judgeHost, lateReason, type RunWithoutReport } from './domain/run.ts';
import * as runStore from './run-store.ts';

export interface ReconcileRunsDeps extends Pick<Service, 'db' | 'clock' | 'log'> {
  readonly bus: Pick<Bus, 'call'>;
  readonly archives: ArchiveStore;
  readonly installMsMax: number;
  readonly onEnded: (run: RunWithoutReport) => Promise<void>;
}

const RUNS_PER_ROUND = 100;
const NO_ORCHESTRATOR = 'The orchestrator does not answer, or its version is too old to start a run.';

/** Keeps an agent host for each open run, ends the runs that can give no result, and removes the hosts of ended runs. */
export async function reconcileRuns(deps: ReconcileRunsDeps): Promise<void> {
  const unreleased = await runStore.unreleased(deps.db, RUNS_PER_ROUND);
  await settleAll(unreleased.map((run) => reconcileRun(deps, run)));
}

async function reconcileRun(deps: ReconcileRunsDeps, run: RunWithoutReport): Promise<void> {
  const { db, clock, log } = deps;
  const { fullName, removedAt } = await repositoryStore.get(db, run.repositoryId);
  if (run.endedAt === null) {
    let failure =
      removedAt === null ? lateReason(run, deps.installMsMax, clock.now()) : 'The repository was removed.';
    if (failure === undefined) {
      const host = await deploy(deps, run, fullName, true);
      const { hasFailed, reason } = host ? judgeHost(host) : { hasFailed: false, reason: NO_ORCHESTRATOR };
      if (!hasFailed) {
        if (reason !== run.reason) await runStore.explain(db, run.id, reason);
        return;
      }
      failure = reason ?? '';
    }
    log.warn({ run: run.id, repository: fullName, reason: failure }, 'run ended without a result');
    await runStore.end(db, run.id, { status: 'failed', reason: failure, report: null }, clock.now());
    await deps.onEnded(run);
  }
  if ((await deploy(deps, run, fullName, false)) === undefined) return;
  await deps.archives.deleteIncomplete(run.id);
  await runStore.release(db, run, clock.now());
}

/** Undefined when the orchestrator does not answer. */
async function deploy(
  { bus, log }: ReconcileRunsDeps,
  { id, kind, head, seatId, profileAgentId, reason, endedAt }: RunWithoutReport,
  project: string,
  isWanted: boolean,
): Promise<deployments.DeploymentView | undefined> {
  try {
    return await bus.call(
      environments.deployRun,
      {
        run_id: id,
        kind,
        project,
        is_wanted: isWanted,
        ...(head?.search && { is_background: true }),
        ...(seatId !== null && { like: seatId }),
        ...(profileAgentId !== null && { profile_agent_id: profileAgentId }),
      },
      { principal: { kind: 'system', id: 'monitor', role: 'service' } },
    );
  } catch (error) {
    if (endedAt === null && reason !== NO_ORCHESTRATOR) log.warn({ err: error, run: id }, 'run not deployed');
    return undefined;
  }
}
