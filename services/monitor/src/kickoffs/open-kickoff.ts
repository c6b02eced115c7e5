/** Opens the pull request with the artifacts of a council. Each step looks first, so a council has one pull request. */
import { type Bus } from '@whoosh/bus';
import { agents, councils } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/entities';
import { type Forge, type PullRequest } from '@whoosh/forge';
import { secretsIn, type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { commentOnFailure, type StatusComments } from '../comments/status-comments.ts';
import { costOf } from '../pull-requests/cost-of.ts';
import { presentBranch } from '../pull-requests/present-branch.ts';
import { type TaskType } from '../tasks/entity.ts';
import { type Artifact, kickoffFiles, kickoffText } from './domain/kickoff.ts';
import { stepsOf } from './domain/plan-steps.ts';
import { type DueKickoff, type KickoffStore } from './store.ts';

export interface KickoffDeps {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly comments: StatusComments;
  readonly bus: Bus;
  readonly log: Log;
  readonly forge: Forge;
  readonly kickoffs: KickoffStore;
  readonly writer: EntityWriter;
  readonly taskType: TaskType;
  /** The tokens of this installation. They must never be in a file. */
  readonly tokens: () => readonly string[];
  /** Off by `WHOOSH_COUNCIL_CREATE_ISSUES=false`. */
  readonly createsIssues: boolean;
}

/** Undefined when there is nothing to open. A comment says why Gitea refuses it, for example because the repository is empty. */
export async function openKickoff(deps: KickoffDeps, due: DueKickoff): Promise<PullRequest | undefined> {
  try {
    return await open(deps, due);
  } catch (error) {
    const body = '**No pull request for the plan yet**';
    await commentOnFailure(deps, due, error, { topic: 'kickoff', body });
    throw error;
  }
}

async function open(deps: KickoffDeps, due: DueKickoff): Promise<PullRequest | undefined> {
  const { bus, db, forge, kickoffs } = deps;
  const artifacts = await ratified(bus, due.councilId);
  if (artifacts.length === 0) return undefined;
  const secrets = secretsIn(artifacts.map(({ content }) => content).join('\n'), deps.tokens());
  if (secrets.length > 0) {
    const body = `**No pull request for the plan**: its documents contain a secret (${secrets.join(', ')}). Revoke it.`;
    await deps.comments.ensure(due, { topic: 'kickoff', body });
    return undefined;
  }
  const { files, planPath } = kickoffFiles(due, artifacts);
  const { branch, issue } = due;
  const remote = forge.repository(due.giteaId);
  const { branches, pulls } = remote;
  const base = await presentBranch(remote, due.baseBranch);
  // The branch begins with the commit, so a present branch has the files.
  if (!(await branches.exists(branch)))
    await branches.create(branch, base, { files, message: `Add the plan of the council for #${issue}` });
  const plan = artifacts.find(({ kind }) => kind === 'scaffold_plan')?.content ?? '';
  const { createsIssues } = deps;
  const costUsd = await costOf(deps, due.taskId);
  const text = kickoffText({ ...due, planPath, steps: stepsOf(plan), createsIssues, costUsd });
  const pull = (await pulls.findOwn(base, branch)) ?? (await pulls.create({ base, head: branch, ...text }));
  await kickoffs.opened(db, due.councilId, { pullRequest: pull.number, baseBranch: base, planPath });
  return pull;
}

/**
 * Without a coding agent, the built-in agent has written the artifacts, and nobody could work on the steps. The sample repositories of a
 * local run have the profile `builtin`.
 */
export async function hasCodingAgent(bus: Bus): Promise<boolean> {
  const { items } = await bus.call(agents.listAgents, { source: 'profile', limit: 1 });
  return items.length > 0;
}

async function ratified(bus: Bus, councilId: string): Promise<Artifact[]> {
  const council = await bus.call(councils.getCouncil, { id: councilId });
  const found: Artifact[] = [];
  for (const { id, ratified: isRatified } of council.artifacts)
    if (isRatified)
      found.push(await bus.call(councils.getArtifact, { council_id: councilId, artifact_id: id }));
  return found;
}
