/** The calls of the agent host of a run. */
import { type CallContext } from '@whoosh/bus';
import { type environments, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import { readGitFacts } from '../../repositories/git-facts.ts';
import { denied, readOwnRun } from './callers.ts';
import { maskedResult } from './domain/masked-result.ts';
import { runSummary } from './domain/run.ts';
import { type RunCallDeps } from './request-calls.ts';

export function getRunWork(deps: RunCallDeps) {
  const { db, runs, repositories, forge, clock } = deps;
  return async (
    { id }: { id: string },
    { principal, signal }: CallContext,
  ): Promise<environments.RunWork> => {
    const run = await readOwnRun(deps, principal, id);
    const repository = await repositories.get(db, run.repositoryId);
    const git = await readGitFacts(forge.within(signal), repository);
    await runs.start(db, id, clock.now());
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

export function revealSecrets(deps: RunCallDeps) {
  return async (
    { id, names }: RequestOf<typeof environments.revealSecrets>,
    { principal }: CallContext,
  ): Promise<ReplyOf<typeof environments.revealSecrets>> => {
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

export function submitRun(deps: RunCallDeps) {
  const { db, runs, secrets, clock } = deps;
  return async (
    { id, outcome, ...result }: RequestOf<typeof environments.submitRun>,
    { principal }: CallContext,
  ): Promise<environments.RunSummary> => {
    // The answer to the first result can get lost.
    const known = principal?.run_id === id ? await runs.find(db, id) : undefined;
    if (known?.endedAt != null) return runSummary(known);
    const { repositoryId } = await readOwnRun(deps, principal, id);
    const values = [...(await secrets.read(repositoryId)).values.values()].map((value) => value.reveal());
    await runs.end(db, id, { status: outcome, ...maskedResult(result, values) }, clock.now());
    deps.onChanged();
    const ended = await runs.find(db, id);
    assert(ended, 'kept for some minutes after its end');
    await deps.onEnded(ended);
    return runSummary(ended);
  };
}

export function writeArchivePart(deps: RunCallDeps) {
  return async (
    part: RequestOf<typeof environments.writeArchivePart>,
    { principal }: CallContext,
  ): Promise<ReplyOf<typeof environments.writeArchivePart>> => {
    const run = await readOwnRun(deps, principal, part.id);
    if (!run.needsArchive) throw denied('Only an install that was asked for an archive stores one.');
    await deps.archives.writePart(run, part, deps.clock.now());
    return {};
  };
}
