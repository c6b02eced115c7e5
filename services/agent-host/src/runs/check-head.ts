/**
 * Checks a head of a pull request that no agent has submitted. The rules are those of the base branch, as in a round. On the tip of the base
 * itself, only the acceptance tests run, or the search for a breakage.
 */
import { join } from 'node:path';
import { environments } from '@whoosh/contracts';
import { isBlocking } from '@whoosh/contracts/check-verdicts';
import { createChecks } from '../checks/checks.ts';
import { sharingOf } from '../checks/stored-results.ts';
import { createEnvironment } from '../environment/environment.ts';
import { trustedInstalls } from '../environment/trusted-installs.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { startEarly } from '../proof/start-early.ts';
import { findBreakage } from '../reproduction/find-breakage.ts';
import { unrunTests } from '../work/prover.ts';
import { planOfChange, readPlan } from '../work/read-plan.ts';
import { failedRun, type RunResult } from './domain/run-result.ts';
import { examinePull } from './examine-pull.ts';
import { emptyReport, type OpenRun } from './open-run.ts';
import { proveHead } from './prove-head.ts';

const NO_WORKSPACE = { countBackground: () => Promise.resolve(0), stopBackground: () => Promise.resolve() };

/** Its install is a run of its own on the default branch, so this process never has a secret. */
export async function checkHead(
  run: OpenRun,
  repository: WorkRepository,
  {
    commit: head,
    branch,
    base_branch: baseBranch,
    acceptance: order,
    earlier_heads: earlier,
    breakage: wanted,
    pull,
    renewal,
  }: environments.RunHead,
): Promise<RunResult> {
  const { work, session, room, commit: base, rules, options } = run;
  const { folder, cache, signal, log } = options;
  const isThere = pull
    ? await repository.fetchPull(pull.number, head)
    : repository.branches.get(branch) === head;
  if (!isThere)
    return { ...failedRun(`The branch ${branch} is no longer at this commit.`), outcome: 'outdated' };
  const isTip = branch === baseBranch;
  const mergedInto = isTip ? [] : await findMergedInto(repository, head, base, earlier);
  const checked = renewal ? await mergeForChecks(repository, head, base) : head;
  const plan = isTip ? rules.plan : await planOfChange(repository, checked, rules, order !== undefined);
  await using environment = createEnvironment({
    ...options,
    plan,
    // The install of the default branch can contain what only the secrets of the repository give access to.
    defaultBranch:
      plan === rules.plan && pull?.is_trusted !== false
        ? await readDefaultBranch(run, repository)
        : undefined,
    installs: trustedInstalls({ session, signal, log }),
  });
  const sharer = { rest: session.rest, id: work.id };
  await using checks = createChecks({
    ...options,
    room,
    repository,
    sharing: pull?.is_trusted === false ? undefined : sharingOf(sharer, repository, options.profile),
    plan: isTip && !wanted ? { ...plan, checks: [] } : plan,
    environment,
    folder: join(folder, 'checks'),
  });
  const runner = { repository, checks, all: plan.checks, beside: NO_WORKSPACE };
  if (wanted) {
    const breakage = await findBreakage({ ...runner, needsSecrets: plan.secrets.length > 0 }, head, wanted);
    await cache.trim(signal);
    const outcome = breakage.verdict === 'passed' ? 'passed' : 'failed';
    return { outcome, reason: null, report: { ...emptyReport(run), breakage } };
  }
  const commits = { head: checked, base: await repository.mergeBase(base, checked), order };
  const meanwhile =
    (pull ?? renewal)?.proof && plan === rules.plan
      ? startEarly({ repository, commits, all: plan.checks })
      : undefined;
  const { results, notices, head: tried } = await checks.run({ ...commits, meanwhile }, NO_WORKSPACE);
  const proving = { ...runner, commits, head: tried, areNew: plan !== rules.plan };
  const found = pull && (await examinePull(proving, results, pull));
  const proof = renewal?.proof && (await proveHead(proving, results, renewal.proof));
  const merged =
    checked === head
      ? []
      : [`The checks have run on a merge of this commit with \`${baseBranch}\` at ${base.slice(0, 10)}.`];
  await cache.trim(signal);
  const hasFailed = results.some(isBlocking);
  return {
    outcome: hasFailed ? 'failed' : 'passed',
    reason: hasFailed ? 'A check has failed, or could not run.' : null,
    report: {
      ...emptyReport(run),
      branch: baseBranch,
      commit: head,
      checks: [...results, ...unrunTests(proof)],
      notices: [...run.notices, ...notices, ...merged],
      merged_into: mergedInto,
      ...found,
      ...(proof && { proof }),
      ...(commits.base !== base && { base_state: 'ahead' }),
      ...(tried?.acceptance && { acceptance: [...tried.acceptance] }),
    },
  };
}

/**
 * Returns the commit that a merge of the pull request would make, because a repair of the base has an effect only there. Nobody pushes it.
 * With a conflict, it returns the head.
 */
async function mergeForChecks(repository: WorkRepository, head: string, base: string): Promise<string> {
  const { conflicts } = await repository.merge(head, base);
  return conflicts.length > 0 ? head : await repository.join(head, base);
}

async function readDefaultBranch({ work, commit: base, rules }: OpenRun, repository: WorkRepository) {
  const commit = repository.branches.get(work.git.default_branch);
  if (commit === undefined) return undefined;
  const read = commit === base ? rules : await readPlan(repository, commit);
  return typeof read === 'string' ? undefined : { commit, plan: read.plan };
}

/**
 * The earlier heads that `head` only merges the base into, newest first. Each merge is made again here, because a commit with the right
 * parents can have any files.
 *
 * @param earlier heads that a rebase can have replaced. One counts when its merge with the base has the same files as `head`
 */
export async function findMergedInto(
  repository: WorkRepository,
  head: string,
  base: string,
  earlier: readonly string[] = [],
): Promise<string[]> {
  const found: string[] = [];
  while (found.length < environments.BASE_MERGES_MAX) {
    const [merge] = await repository.commits(found.at(-1) ?? head, [], 1);
    const [ours, theirs, ...others] = merge?.parents ?? [];
    if (ours === undefined || theirs === undefined || others.length > 0) break;
    if (!(await repository.isAncestor(theirs, base))) break;
    const { tree, conflicts } = await repository.merge(ours, theirs);
    if (conflicts.length > 0 || tree !== merge?.tree) break;
    found.push(ours);
  }
  for (const commit of earlier.filter((each) => !found.includes(each))) {
    const isThere = (await repository.has(commit)) || (await repository.fetchCommit(commit));
    if (!isThere || (await repository.isAncestor(commit, head))) continue;
    const { tree, conflicts } = await repository.merge(commit, await repository.mergeBase(base, head));
    if (conflicts.length === 0 && tree === (await repository.treeOf(head))) found.push(commit);
  }
  return found.slice(0, environments.BASE_MERGES_MAX);
}
