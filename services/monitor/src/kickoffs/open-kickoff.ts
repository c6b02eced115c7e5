/** Opens the pull request with the artifacts of a council. Each step looks first, so a council has one pull request. */
import { type Bus } from '@whoosh/bus';
import { agents, councils } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type EntityWriter } from '@whoosh/entities';
import { type Forge, type PullRequest, type ForgeRepository } from '@whoosh/forge';
import { secretsIn, type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { code } from '../comments/domain/status-comment.ts';
import { commentOnFailure, type StatusComments } from '../comments/status-comments.ts';
import { costOf } from '../pull-requests/cost-of.ts';
import { presentBranch, findOwnPull } from '../pull-requests/find-own-pull.ts';
import { findObstacle } from '../repositories/domain/obstacle.ts';
import { ensureDefaultBranch } from '../repositories/ensure-default-branch.ts';
import { Blocked } from '../shared/domain/blocked.ts';
import { type TaskType } from '../tasks/entity.ts';
import { type SetStuck } from '../tasks/set-stuck.ts';
import { type Artifact, kickoffFiles, kickoffText } from './domain/kickoff.ts';
import { stepsOf } from './domain/plan-steps.ts';
import { type DueKickoff, type KickoffStore } from './store.ts';

export interface KickoffDeps {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly comments: StatusComments;
  readonly setStuck: SetStuck;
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

/** Undefined when there is nothing to open. A comment says why Gitea refuses it. */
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
    throw new Blocked(
      `Its documents contain a secret (${secrets.join(', ')}). Revoke it, then remove the label and set it again.`,
    );
  }
  const remote = forge.repository(due.giteaId);
  const obstacle = findObstacle(await remote.get());
  if (obstacle !== undefined) throw new Blocked(obstacle);
  await ensureDefaultBranch(remote);
  const known = await findOwnPull(forge, remote, due);
  const base = known?.baseBranch ?? (await presentBranch(remote, due.baseBranch));
  const planPath = await ensureBranch(remote, due, { base, artifacts, commit: known?.headCommit });
  const plan = artifacts.find(({ kind }) => kind === 'scaffold_plan')?.content ?? '';
  const { createsIssues } = deps;
  const cost = await costOf(deps, due.taskId);
  const text = kickoffText({ ...due, planPath, steps: stepsOf(plan), createsIssues, cost });
  const pull = known ?? (await remote.pulls.create({ base, head: due.branch, ...text }));
  await kickoffs.opened(db, due.councilId, { pullRequest: pull.number, baseBranch: base, planPath });
  return pull;
}

/**
 * Commits the artifacts to the branch of the kickoff, and returns the path of the plan.
 *
 * @param commit of a pull request that exists already. Its branch may have been deleted after the merge
 */
async function ensureBranch(
  { branches }: ForgeRepository,
  due: DueKickoff,
  {
    base,
    artifacts,
    commit,
  }: { readonly base: string; readonly artifacts: readonly Artifact[]; readonly commit: string | undefined },
): Promise<string | null> {
  const { branch, issue } = due;
  if (base === branch) {
    throw new Blocked(
      `Gitea has made ${code(branch)} the default branch, because the repository was empty. Rename that branch to ${code('main')} on Gitea's page of the branches, and WHOOSH opens the pull request.`,
    );
  }
  const [usual, copy] = [kickoffFiles(due, artifacts), kickoffFiles(due, artifacts, '-review')];
  const has = async ({ files }: typeof usual, ref: string): Promise<boolean> =>
    (await branches.findFile(files[0]?.path ?? '', ref)) !== undefined;
  // The branch begins with the commit, so a present branch has the files.
  if (commit !== undefined || (await branches.exists(branch)))
    return ((await has(copy, commit ?? branch)) ? copy : usual).planPath;
  // The base has the files when it is the renamed branch of this kickoff. A person must still agree by a merge, and that needs a change.
  const { files, planPath } = (await has(usual, base)) ? copy : usual;
  await branches.create(branch, base, { files, message: `Add the plan of the council for #${issue}` });
  return planPath;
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
