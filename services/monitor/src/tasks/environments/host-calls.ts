/** The calls of the agent host of a run. */
import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { type environments } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import { readGitFacts } from '../../repositories/git-facts.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { denied, readOwnRun } from './callers.ts';
import { maskedResult } from './domain/masked-result.ts';
import { runSummary } from './domain/run.ts';
import { setupAfterRun } from './domain/setup-state.ts';
import { makeDraftsDue, recordSetup } from './record-setup.ts';
import { type RunCallDeps } from './request-calls.ts';
import * as runStore from './run-store.ts';

export function getRunWork(deps: RunCallDeps) {
  const { db, forge, clock } = deps;
  return async (
    { id }: { id: string },
    { principal, signal }: CallContext,
  ): Promise<environments.RunWork> => {
    const run = await readOwnRun(deps, principal, id);
    const repository = await repositoryStore.get(db, run.repositoryId);
    const git = await readGitFacts(forge.within(signal).repository(repository.giteaId), repository);
    await runStore.start(db, id, clock.now());
    return {
      id,
      kind: run.kind,
      repository: repository.fullName,
      git,
      task_id: run.taskId,
      key: run.kind === 'install' ? run.key : null,
      needs_archive: run.needsArchive,
      ...(run.head && { head: run.head }),
    };
  };
}

export function revealSecrets(deps: RunCallDeps): HandlerOf<typeof environments.revealSecrets> {
  return async ({ id, names }, { principal }) => {
    const { kind, repositoryId } = await readOwnRun(deps, principal, id);
    if (kind !== 'install') throw denied('Only an install gets secrets.');
    const { values, unreadable } = await deps.secrets.read(repositoryId);
    return {
      secrets: [...values]
        .filter(([name]) => names.includes(name))
        .map(([name, value]) => ({ name, value: value.reveal() })),
      unreadable: unreadable.filter((name) => names.includes(name)),
    };
  };
}

export function submitRun(deps: RunCallDeps): HandlerOf<typeof environments.submitRun> {
  const { db, secrets, clock } = deps;
  return async ({ id, outcome, ...result }, { principal }) => {
    // The answer to the first result can get lost.
    const known = principal?.run_id === id ? await runStore.find(db, id) : undefined;
    if (known?.endedAt != null) return runSummary(known);
    const { repositoryId, kind, head } = await readOwnRun(deps, principal, id);
    const setup = setupAfterRun({ kind, head, report: result.report });
    await recordSetup(deps, repositoryId, setup);
    const values = [...(await secrets.read(repositoryId)).values.values()].map((value) => value.reveal());
    await runStore.end(db, id, { status: outcome, ...maskedResult(result, values) }, clock.now());
    if (head === undefined && setup?.cause === null) await makeDraftsDue(db, repositoryId, clock.now());
    deps.onChanged();
    const ended = await runStore.find(db, id);
    assert(ended, 'kept for some minutes after its end');
    await deps.onEnded(ended);
    return runSummary(ended);
  };
}

export function writeArchivePart(deps: RunCallDeps): HandlerOf<typeof environments.writeArchivePart> {
  return async (part, { principal }) => {
    const run = await readOwnRun(deps, principal, part.id);
    if (!run.needsArchive) throw denied('Only an install that was asked for an archive stores one.');
    await deps.archives.writePart(run, part, deps.clock.now());
    return {};
  };
}
