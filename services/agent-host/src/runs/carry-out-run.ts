/** A run without a coding agent, on the default branch of a repository or the head of a pull request. */
import { constants, getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { RULES_FILE } from '@whoosh/agent-profiles';
import { type environments } from '@whoosh/contracts';
import { type AgentSession, RestError } from '@whoosh/deployed-agent';
import { deleteFolder, killProcessesWith, newId } from '@whoosh/lifecycle';
import { assert } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { Pipeline, type RunSlots } from '@whoosh/verifier';
import { readCommitRules } from '@whoosh/workspace';
import { sharedProfileVariables } from '../coding-agent/domain/variables.ts';
import { type StartEnv } from '../config.ts';
import { openRepository } from '../git/open-repository.ts';
import { type HostWork } from '../host-work.ts';
import { FolderLimit } from '../machine/folder-limit.ts';
import { checkImage } from '../machine/image.ts';
import { isIsolated, openIsolation } from '../machine/open-isolation.ts';
import { openCache, openRunSlots } from '../machine/shared-resources.ts';
import { hasTrustedCode } from '../round/domain/approach.ts';
import { reasonOf } from '../round/reason-of.ts';
import { type Activity } from '../status/domain/activity.ts';
import { withRetry } from '../with-retry.ts';
import { checkLimitMs } from '../rules/repository-rules.ts';
import { checkHead } from './check-head.ts';
import { failedRun, fitRun, type RunResult } from './domain/run-result.ts';
import { runInstall } from './run-install.ts';
import { trySetup } from './try-setup.ts';
import { openPlanChoices } from '../installs/plan-choices.ts';
import { resultStore } from '../installs/result-store.ts';
import { trustedInstalls } from '../installs/trusted-installs.ts';
import { NEEDS_SANDBOX } from '../results/setup-evidence.ts';

export interface RunOptions extends Pick<HostWork, 'onCleanEnd'> {
  readonly env: Readonly<StartEnv>;
  readonly session: AgentSession;
  readonly report: (activity: Activity) => void;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** About two minutes. Then the reason, such as an outage of Gitea, is the result. */
const READ_ATTEMPTS_MAX = 25;
const NOT_ISOLATED =
  "The code of this pull request is not trusted, so it runs only in a sandbox or a container, and never with the operator's login.";

/** Any error is a result with a reason. A host that was stopped submits nothing, and the next one begins again. */
export async function carryOutRun(options: RunOptions): Promise<void> {
  const { env, session, signal, log } = options;
  const { WHOOSH_AGENT_RUN_ID: id } = env;
  assert(id, 'this host was started for a run');
  const folder = join(env.WHOOSH_WORK_DIR, `run.${id}`);
  // An install can write a secret into its files, so nothing stays.
  const clean = async (): Promise<void> => {
    await killProcessesWith('WHOOSH_RUN', session.agentId);
    await deleteFolder(folder);
  };
  await clean();
  let result: RunResult;
  let work: environments.RunWork | undefined;
  const readWork = async (): Promise<environments.RunWork> => (work = await session.rest.runWork(id));
  try {
    result = await workInFolder(options, readWork, folder);
  } finally {
    await clean();
  }
  log.info({ outcome: result.outcome }, 'run ended');
  const submit = (sent: RunResult) => withRetry(() => session.rest.submitRun(id, fitRun(sent)), signal, log);
  await submit(result).catch((cause: unknown) => {
    if (signal.aborted || !(cause instanceof RestError)) throw cause;
    return submit(failedRun(`The run has finished, but its result was rejected: ${cause.message}`));
  });
  options.report({ state: 'completed' });
  // Only an install gets the secrets of the repository.
  const isReusable = work?.kind !== 'install' && hasTrustedCode(work?.head);
  // After a search, the process cannot raise its priority again.
  if (isReusable && !work?.head?.search && result.outcome !== 'failed') options.onCleanEnd?.();
}

async function workInFolder(
  options: RunOptions,
  read: () => Promise<environments.RunWork>,
  folder: string,
): Promise<RunResult> {
  const { env, log } = options;
  const slots = openRunSlots(env, openCache(env, log));
  const mibMax = env.WHOOSH_AGENT_DISK_MAX_MIB;
  await using limit = new FolderLimit({ folder, mibMax, log, makeRoom: () => slots.close() });
  const signal = AbortSignal.any([options.signal, limit.full]);
  const readWork = () => withRetry(read, signal, log, READ_ATTEMPTS_MAX);
  try {
    const result = await workOnBranch({ ...options, signal, slots, limit }, readWork, folder);
    options.signal.throwIfAborted();
    return limit.full.aborted
      ? { ...failedRun(reasonOf(limit.full.reason, log)), report: result.report }
      : result;
  } catch (cause) {
    options.signal.throwIfAborted();
    if (limit.full.aborted) return failedRun(reasonOf(limit.full.reason, log));
    return failedRun(cause instanceof RestError ? cause.message : reasonOf(cause, log));
  }
}

async function workOnBranch(
  {
    env,
    session,
    slots,
    limit,
    report,
    signal,
    log,
  }: RunOptions & { readonly slots: RunSlots; readonly limit: FolderLimit },
  readWork: () => Promise<environments.RunWork>,
  folder: string,
): Promise<RunResult> {
  const { WHOOSH_ENDPOINT: endpoint, WHOOSH_AGENT_PROFILE: profile } = env;
  assert(endpoint, 'checked when the environment was read');
  const work = await readWork();
  const { head } = work;
  // Its commands inherit this. At the lowest priority, a busy machine could keep the host from reporting.
  if (head?.search) setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
  const branch = head?.base_branch ?? work.git.default_branch;
  const branches = { base: branch, own: head?.pull ? branch : (head?.branch ?? branch) };
  const isTrusted = hasTrustedCode(head);
  if (!isTrusted && !isIsolated(env)) return failedRun(NOT_ISOLATED);
  const remote = {
    endpoint,
    repository: async () => (await readWork()).repository,
    token: () => session.token,
  };
  report({ state: 'planning', step: 'fetching', notes: 'fetches the repository' });
  await using isolation = await openIsolation({ env, folder, limit, isTrusted, log });
  if (head?.is_setup && !isolation.isConfined && !isIsolated(env)) return failedRun(NEEDS_SANDBOX);
  const common = { cache: openCache(env, log, isTrusted), isolation, run: session.agentId, signal, log };
  await using opened = await openRepository({ ...common, folder, remote, facts: work.git, branches });
  const commit = (await opened.repository.fetch([branch, branches.own, work.git.default_branch])).get(branch);
  if (commit === undefined && head !== undefined) return failedRun(`The branch ${branch} does not exist.`);
  if (commit === undefined)
    return failedRun(`${work.repository} has no commit on its default branch \`${branch}\`. Push one first.`);
  const rules = await readCommitRules(opened.repository, commit);
  if (typeof rules === 'string')
    return failedRun(`\`${RULES_FILE}\` on the branch ${branch} is invalid: ${rules}.`);
  const { problem, notice } = checkImage(rules.plan.image, env);
  if (problem !== undefined) return failedRun(problem);
  const { repository, source, gitConfig } = opened;
  await using pipeline = new Pipeline({
    ...common,
    rules,
    isTrusted,
    repository,
    source,
    gitConfig,
    slots,
    report,
    repositoryKey: opened.key,
    folder: join(folder, 'environment'),
    variables: sharedProfileVariables(profile),
    timeoutMs: checkLimitMs(rules.file.limits, profile?.limits),
    choices: openPlanChoices({ env, session, signal, log }),
    store: resultStore(session.rest, work.id),
    // The install is a run of its own on the default branch, so a process that runs checks never has a secret.
    installs: trustedInstalls({ session, signal, log }),
    findDefaultCommit: () => repository.branches.get(work.git.default_branch),
    // The output is in the result. A transcript would store it in a stream of NATS.
    transcript: { add: () => undefined, newId },
    onRun: (record) => log.info({ record }, 'checks ran'),
  });
  const run = {
    work,
    session,
    pipeline,
    notices: [...rules.notices, ...(notice === undefined ? [] : [notice])],
  };
  if (head === undefined && work.kind === 'install') return await runInstall(run);
  const result = await (head ? checkHead(run, repository, head) : trySetup(run));
  await common.cache.trim(signal);
  return result;
}
