import { RULES_FILE } from '@whoosh/agent-profiles';
import { preferredProfile } from '@whoosh/agent-profiles/read';
import { type environments } from '@whoosh/contracts';
import { type ForgeRepository } from '@whoosh/forge';
import { newId } from '@whoosh/lifecycle';
import { assert, type Instant } from '@whoosh/stdx';
import { type Task } from '../domain/task.ts';
import { type NewRun } from './run-store.ts';

/** A run that checks one commit, mostly for a task. The caller stores it together with its own record of it. */
export async function newHeadRun(
  { branches }: ForgeRepository,
  { id: taskId, repositoryId }: { readonly id: string | null } & Pick<Task, 'repositoryId'>,
  head: environments.RunHead,
  now: Instant,
): Promise<NewRun> {
  assert(repositoryId, 'a task with commits has a repository');
  const rules = await branches.findFile(RULES_FILE, head.base_branch);
  const id = newId();
  return {
    id,
    repositoryId,
    kind: 'setup',
    key: id,
    head,
    needsArchive: false,
    secretsVersion: '',
    requestedBy: 'monitor',
    seatId: null,
    taskId,
    profileAgentId: preferredProfile(rules ?? '') ?? null,
    createdAt: now,
  };
}
