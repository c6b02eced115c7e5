/** The calls that ask for a run: that of an administrator, and that of an agent that needs an install. */
import { RULES_FILE } from '@whoosh/agent-profiles';
import { preferredProfile } from '@whoosh/agent-profiles/read';
import { type CallContext } from '@whoosh/bus';
import { CallError, type environments, principalName, type RequestOf } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { assert, type Clock } from '@whoosh/stdx';
import { type SecretStore } from '../../repositories/secrets/store.ts';
import { type RepositoryStore } from '../../repositories/store.ts';
import { type ArchiveStore } from './archive-store.ts';
import { type CallerDeps, denied, readRequester } from './callers.ts';
import {
  INSTALLS_PER_SEAT_MAX,
  installState,
  isFailureKept,
  type Run,
  runView,
  type RunWithoutReport,
} from './domain/run.ts';
import { type NewRun } from './run-store.ts';

export interface RunCallDeps extends CallerDeps {
  readonly forge: Forge;
  readonly repositories: RepositoryStore;
  readonly archives: ArchiveStore;
  readonly secrets: Pick<SecretStore, 'read'>;
  readonly clock: Clock;
  readonly newId: () => string;
  /** A run has been requested or has ended. */
  readonly onChanged: () => void;
  readonly onEnded: (run: RunWithoutReport) => Promise<void>;
}

export function startSetup(deps: RunCallDeps) {
  return async (
    { repository_id: id }: RequestOf<typeof environments.startSetup>,
    context: CallContext,
  ): Promise<environments.RunView> => {
    const { giteaId, defaultBranch, removedAt } = await deps.repositories.get(deps.db, id);
    if (removedAt !== null) throw new CallError('not_found', `There is no repository ${id}.`);
    const { branches } = deps.forge.within(context.signal).repository(giteaId);
    const rules = await branches.findFile(RULES_FILE, defaultBranch);
    return runView(
      await openRun(deps, {
        repositoryId: id,
        kind: 'setup',
        key: '',
        needsArchive: false,
        secretsVersion: '',
        requestedBy: principalName(context),
        seatId: null,
        taskId: null,
        profileAgentId: preferredProfile(rules ?? '') ?? null,
      }),
    );
  };
}

export function requestInstall(deps: RunCallDeps) {
  const { db, runs, archives, secrets, clock } = deps;
  return async (
    { key, needs_archive: needsArchive, run_id: awaited }: RequestOf<typeof environments.requestInstall>,
    context: CallContext,
  ): Promise<environments.InstallState> => {
    const requester = await readRequester(deps, context.principal);
    const { repositoryId, seatId, taskId } = requester;
    if (awaited !== undefined) {
      const run = await runs.find(db, awaited);
      if (run?.repositoryId !== repositoryId || run.kind !== 'install')
        throw denied('The repository of this agent has no such install.');
      return installState(run);
    }
    const purpose = { repositoryId, kind: 'install', key, needsArchive } as const;
    // Before the archive: a run stores its archive before it ends, so one of the two is found.
    const newest = await runs.newest(db, purpose);
    const withoutRun = { run_id: null, exit_code: null };
    if (needsArchive && (await archives.use(repositoryId, key, clock.now())) !== undefined)
      return { ...withoutRun, state: 'cached', text: '' };
    if (newest?.endedAt === null) return installState(newest);
    const secretsVersion = String((await secrets.read(repositoryId)).changedAt ?? '');
    // An administrator who tries the setup again has probably removed the cause.
    if (newest !== undefined && taskId !== null && isFailureKept(newest, secretsVersion, clock.now()))
      return installState(newest);
    if ((await runs.countOfSeat(db, repositoryId, seatId)) >= INSTALLS_PER_SEAT_MAX) {
      const text = `This agent has started ${INSTALLS_PER_SEAT_MAX} installs, which is the maximum.`;
      return { ...withoutRun, state: 'unavailable', text };
    }
    const requestedBy = principalName(context);
    return installState(
      await openRun(deps, { ...purpose, ...requester, secretsVersion, requestedBy, profileAgentId: null }),
    );
  };
}

/** Requests at the same time get the same run. */
async function openRun(deps: RunCallDeps, wanted: Omit<NewRun, 'id' | 'createdAt'>): Promise<Run> {
  const { db, runs } = deps;
  await runs.insert(db, { ...wanted, id: deps.newId(), createdAt: deps.clock.now() });
  deps.onChanged();
  const run = await runs.newest(db, wanted);
  assert(run, 'stored now or before');
  return run;
}
