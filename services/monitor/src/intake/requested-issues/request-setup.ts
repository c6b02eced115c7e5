/** Opens the issue in which an agent sets a repository up. A comment, the web UI and the command line all end here. */
import { type HandlerOf } from '@whoosh/bus';
import { CallError, type environments, upkeep, usage } from '@whoosh/contracts';
import { isWebApplication } from '@whoosh/environment-plan';
import { ForgeError, isForgeError } from '@whoosh/forge';
import { readRulesFile, RULES_FILE } from '@whoosh/repository-rules';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import { isMonitored, type Repository } from '../../repositories/domain/repository.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Requester, requesterOf } from '../../tasks/domain/requester.ts';
import { taskState } from '../../tasks/domain/task-state.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { INTERRUPTED_AFTER_MS } from './create-issue-call.ts';
import { createIssue } from './create-issue.ts';
import {
  refusedSetup,
  type SetupAnswer,
  type SetupFacts,
  setupIssue,
  startedSetup,
  whyNoSetup,
} from './domain/setup-request.ts';
import * as requestedIssueStore from './store.ts';

export type SetupDeps = Pick<Shared, 'bus' | 'db' | 'forge' | 'clock' | 'newId'>;

export function requestAgentSetup(deps: SetupDeps): HandlerOf<typeof environments.requestAgentSetup> {
  return async ({ repository_id: id }, { principal, signal }) => {
    const repository = await repositoryStore.get(deps.db, id);
    const { state, text, url } = await requestSetup(
      { ...deps, forge: deps.forge.within(signal) },
      repository,
      requesterOf(principal),
    );
    if (state === 'refused') throw new CallError('failed_precondition', text);
    return { state, text, url };
  };
}

export async function requestSetup(
  deps: SetupDeps,
  repository: Repository,
  requester: Requester,
  hint = '',
): Promise<SetupAnswer> {
  const { db, forge, clock } = deps;
  const { id: repositoryId, giteaId, fullName } = repository;
  if (!isMonitored(repository))
    return refusedSetup(`WHOOSH does not monitor ${fullName}. An administrator can enable it.`);
  const facts = await readFacts(deps, repository, hint);
  const [id, at] = [deps.newId(), clock.now()];
  const { answer, former } = await db.transaction().execute(async (trx) => {
    const earlier = await requestedIssueStore.lockNewestSetup(trx, repositoryId);
    const task =
      earlier &&
      (await taskStore.findBySource(trx, {
        sourceType: 'gitea',
        externalId: `${giteaId}#${earlier.number}`,
      }));
    const progress = { state: task && taskState(task), pull: task?.work?.pullRequest ?? undefined };
    const found = whyNoSetup(facts, earlier && { ...earlier, ...progress, ageMs: at - earlier.createdAt });
    const issue = {
      ...setupIssue(hint),
      id,
      repositoryId,
      requester,
      kind: 'work',
      command: 'setup',
    } as const;
    if (found === undefined)
      await requestedIssueStore.add(trx, issue, { at, dueAt: at + INTERRUPTED_AFTER_MS });
    return { answer: found, former: task };
  });
  if (answer !== undefined) return answer;
  try {
    // A comment or a raised budget would continue a failed setup, and the repository would get two pull requests.
    if (former?.issueState === 'open' && former.removedAt === null && former.number !== null)
      await forge.repository(giteaId).issues.close(former.number);
    return startedSetup(await createIssue(deps, repository, await requestedIssueStore.get(db, id), true));
  } catch (error) {
    // After any other error, the job for requested issues continues.
    if (!(
      error instanceof ForgeError && isForgeError(error, 'forbidden', 'rejected', 'archived', 'not_found')
    ))
      throw error;
    await requestedIssueStore.failed(db, id);
    return refusedSetup(
      `Gitea has not accepted the issue for this work (${error.message}). Allow WHOOSH to open issues, and ask again.`,
    );
  }
}

async function readFacts(
  { bus, db, forge }: SetupDeps,
  repository: Repository,
  hint: string,
): Promise<SetupFacts> {
  const { id: repositoryId, giteaId, fullName, defaultBranch } = repository;
  const remote = forge.repository(giteaId);
  const [settings, file, run, { is_isolated: isIsolated }, { budgets }] = await Promise.all([
    remote.get(),
    remote.branches.findFile(RULES_FILE, defaultBranch).then(readRulesFile),
    runStore.newest(db, { repositoryId, kind: 'setup', key: '', needsArchive: false }),
    bus.call(upkeep.getConditions, {}),
    bus.call(usage.usageSummary, { repository: fullName, by: 'model' }),
  ]);
  // Guessed checks can pass, and still leave a project out.
  const hasOwnChecks = typeof file !== 'string' && (file.checks?.length ?? 0) > 0;
  const hasRunTests =
    run?.status === 'passed' && run.report?.checks.some(({ tests }) => tests?.passed) === true;
  const isTested = hasOwnChecks && hasRunTests && repository.problems.setup === undefined;
  const lacksPreview = async () => {
    const paths = await remote.branches.listPaths(run?.report?.commit ?? defaultBranch);
    return paths === undefined || isWebApplication(paths);
  };
  const isSetUp = hint === '' && isTested && (file.preview !== undefined || !(await lacksPreview()));
  return { fullName, obstacle: findObstacle(settings), isSetUp, isIsolated, budgets };
}
