import { type Bus, type CallContext } from '@whoosh/bus';
import { agents, CallError, type Principal, seatIdOf, type work as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { assert } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type RepositoryStore } from '../../repositories/store.ts';
import { shortenEarlier } from '../domain/earlier-rounds.ts';
import { type IssueContextDeps, readIssueContext } from '../read-issue-context.ts';
import { type TaskStore } from '../store.ts';
import { type WorkStore } from '../work-store.ts';

interface Dependencies extends IssueContextDeps {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly repositories: RepositoryStore;
  readonly tasks: TaskStore;
  readonly work: WorkStore;
}

/** What an agent needs to begin a round. An agent reads only its own task. */
export function getWork({ bus, db, forge, access, repositories, tasks, work }: Dependencies) {
  return async ({ id }: { id: string }, { principal, signal }: CallContext): Promise<contract.TaskWork> => {
    if (principal?.kind === 'agent' && (await taskOf(bus, principal)) !== id)
      throw new CallError('permission_denied', 'This agent works on another task.');
    const task = await tasks.get(db, id);
    const { attempt, work: current, repository, repositoryId, number } = task;
    if (current === null || repository === null || repositoryId === null || number === null)
      throw new CallError(
        'failed_precondition',
        `No agent may work on task ${id}: it has no open issue with the label for a team.`,
      );
    const key = { taskId: id, attempt };
    const [instructions, stored, feedback, results] = await Promise.all([
      work.instructions(db, key),
      work.context(db, key),
      work.feedback(db, key),
      work.results(db, key),
    ]);
    assert(instructions, 'stored together with the work');
    let { context } = stored;
    if (context === null) {
      const { giteaId } = await repositories.get(db, repositoryId);
      const issue = { giteaId, number, files: current.files, beganAt: stored.beganAt };
      context = await readIssueContext({ forge: forge.within(signal), access }, issue);
      await work.saveContext(db, key, context);
    }
    return {
      task_id: id,
      attempt,
      repository,
      number,
      url: task.url,
      ...instructions,
      comments: [...context.comments],
      attachments: [...context.attachments],
      base_branch: current.baseBranch,
      branch: current.branch,
      pull_request: current.pullRequest,
      feedback,
      rounds: shortenEarlier(
        results.map(({ round, outcome, head, summary, checks, findings, at }) => ({
          round,
          outcome,
          head,
          summary,
          checks: [...checks],
          findings: [...findings],
          submitted_at: new Date(at).toISOString(),
        })),
      ),
    };
  };
}

/** Undefined for agents without a seat in a council or team. */
async function taskOf(bus: Bus, principal: Principal): Promise<string | null | undefined> {
  const id = seatIdOf(principal);
  return id === undefined ? undefined : (await bus.call(agents.getSeat, { id })).task_id;
}
