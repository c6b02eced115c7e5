/** Reads the base and the environment of a pull request, and compares them with those of its checks. */
import { type Connection } from '@whoosh/db';
import { type ForgeRepository, isForgeError, type PullRequest } from '@whoosh/forge';
import { assert } from '@whoosh/stdx';
import { Memo } from '../../base/memo.ts';
import { type Service } from '../../base/service.ts';
import { setupAfterRun } from '../../tasks/environments/domain/setup-state.ts';
import { readEnvironment, readRulesSource } from '../../tasks/environments/read-environment.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { type StoredResult } from '../../tasks/work-store.ts';
import { awaitsRepair, type CheckedWith, type CheckInputs, isOutdated } from '../domain/check-inputs.ts';
import { withCiVerdicts } from '../domain/evidence.ts';
import { lacksPreview } from '../domain/screenshot-offer.ts';
import { type PullContext } from '../pull-context.ts';

const COMPARISONS_KEPT = 10_000;
const rewrites = new Memo<boolean>(COMPARISONS_KEPT);

/** Call it after `readForkPoint`. */
export async function readPresentInputs(
  { db, clock }: Pick<Service, 'db' | 'clock'>,
  context: PullContext,
  { baseBranch, baseCommit }: PullRequest,
): Promise<CheckInputs> {
  const { remote, shown } = context;
  const environment = baseCommit && (await readEnvironment(db, remote, repositoryIdOf(context), baseCommit));
  const isForeign = shown.value.forkPoint?.isForeign === true;
  return { baseBranch, baseCommit, environment, isForeign, at: clock.now() };
}

/** Whether the pull request changes pages, and its base has no `preview`. */
export async function mayOfferScreenshots(
  context: PullContext,
  { baseCommit }: PullRequest,
): Promise<boolean> {
  if (context.shown.value.diff?.changesPages !== true || !baseCommit) return false;
  return lacksPreview(await readRulesSource(context.remote.branches, repositoryIdOf(context), baseCommit));
}

export async function hasRulesFile(context: PullContext, { baseCommit }: PullRequest): Promise<boolean> {
  if (!baseCommit) return false;
  return (await readRulesSource(context.remote.branches, repositoryIdOf(context), baseCommit)) !== undefined;
}

/** A result that names no base gets the inputs at its first reading, so an upgrade starts no run. */
export async function readRoundInputs(
  db: Connection,
  context: PullContext,
  { id, base, at }: StoredResult,
  present: CheckInputs,
): Promise<CheckInputs> {
  const { remote, shown } = context;
  if (shown.value.inputs?.cacheKey === id) return shown.value.inputs;
  const named = base && {
    baseBranch: base.branch,
    baseCommit: base.commit,
    environment: await readEnvironment(db, remote, repositoryIdOf(context), base.commit),
    at,
  };
  const inputs = { ...present, ...named, isForeign: false, cacheKey: id };
  await shown.save({ inputs });
  return inputs;
}

export async function needsRenewal(
  db: Connection,
  context: PullContext,
  checked: CheckedWith,
  present: CheckInputs,
): Promise<boolean> {
  // Nothing can run while the base branch is missing.
  if (present.baseCommit === '') return false;
  const { inputs } = checked;
  // A check that is left to CI needs no new run for each commit of the base.
  const checks = checked.checks && withCiVerdicts(checked.checks, context.shown.value.ci?.verdicts);
  const purpose = {
    repositoryId: repositoryIdOf(context),
    kind: 'setup',
    key: '',
    needsArchive: false,
  } as const;
  const setupRun = awaitsRepair(checks) ? await runStore.newest(db, purpose) : undefined;
  return isOutdated({ inputs, checks }, present, {
    isRewritten: await isRewritten(context.remote, inputs.baseCommit, present.baseCommit),
    hasPassedSetupRun:
      setupRun !== undefined &&
      setupAfterRun(setupRun)?.cause === null &&
      setupRun.createdAt > inputs.at &&
      setupRun.createdAt <= present.at,
  });
}

async function isRewritten({ merging }: ForgeRepository, former: string, tip: string): Promise<boolean> {
  if (former === tip || former === '') return false;
  try {
    return await rewrites.get(
      [former, tip],
      async () => (await merging.listCommits(former, tip, 1)).length > 0,
    );
  } catch (error) {
    // Gitea deletes only a commit that no branch has.
    if (isForgeError(error, 'not_found')) return true;
    throw error;
  }
}

function repositoryIdOf({ task: { repositoryId } }: PullContext): string {
  assert(repositoryId, 'a task with a pull request has a repository');
  return repositoryId;
}
