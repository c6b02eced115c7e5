/** The tools, install and servers of the repository, for a member's checkout and for a try of the project plan. */
import { planRepository } from '@whoosh/environment-plan';
import { type RulesFile } from '@whoosh/repository-rules';
import { Pipeline, recallPlan } from '@whoosh/verifier';
import { createEnvironment, type Environment, rulesWithFile, type Workspace } from '@whoosh/workspace';
import { type Isolation } from '@whoosh/workspace/isolation';
import { sharedProfileVariables } from '../coding-agent/domain/variables.ts';
import { type OpenRepository } from '../git/open-repository.ts';
import { type HostWork } from '../host-work.ts';
import { openPlanChoices } from '../installs/plan-choices.ts';
import { trustedInstalls } from '../installs/trusted-installs.ts';
import { openCache } from '../machine/shared-resources.ts';
import { type RoundFolder } from '../round/round-folder.ts';
import { type Transcript } from '../transcript/transcript.ts';

/** A third of a turn. */
export const PREPARATION_MINUTES_MAX = 5;
const PREPARED_WITHIN_MS = PREPARATION_MINUTES_MAX * 60_000;

export interface EnvironmentHost extends Omit<HostWork, 'polls'> {
  readonly folder: RoundFolder;
  readonly isolation: Isolation;
  /** Marks all processes of the member. */
  readonly run: string;
  readonly transcript: Transcript;
}

export interface Source {
  readonly git: OpenRepository;
  readonly commit: string;
  readonly paths: readonly string[];
  /** The tip of the default branch. Only its files may fill the cache. */
  readonly defaultCommit: string | undefined;
}

export interface PreparedCheckout extends AsyncDisposable {
  /** Undefined after the time limit. */
  readonly workspace: Workspace | undefined;
}

export async function planOf(host: EnvironmentHost, source: Source | undefined, file: RulesFile) {
  if (source === undefined)
    return planRepository(file, { paths: [], texts: new Map() }, { today: '', isIsolated: false });
  const rules = await rulesWithFile(source.git.repository, source.commit, file);
  return await recallPlan(rules, openPlanChoices(host));
}

/** A repository without code gets only its tools: install, setup and services need what the steps will build. */
export async function prepareCheckout(
  host: EnvironmentHost,
  source: Source | undefined,
  { file, ...folders }: { readonly file: RulesFile; readonly checkout: string; readonly home: string },
): Promise<PreparedCheckout> {
  const limit = new AbortController();
  using _timer = setTimeout(() => limit.abort(), PREPARED_WITHIN_MS);
  await using resources = new AsyncDisposableStack();
  let workspace: Workspace;
  try {
    const limited = { ...host, signal: AbortSignal.any([host.signal, limit.signal]) };
    workspace = await (await openEnvironment(limited, source, file, resources)).open(folders);
  } catch (cause) {
    if (host.signal.aborted || !limit.signal.aborted) throw cause;
    return { workspace: undefined, [Symbol.asyncDispose]: () => Promise.resolve() };
  }
  workspace.resume();
  const opened = resources.move();
  return { workspace, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}

async function openEnvironment(
  host: EnvironmentHost,
  source: Source | undefined,
  file: RulesFile,
  resources: AsyncDisposableStack,
): Promise<Environment> {
  const { env, folder, log } = host;
  const git = source?.git;
  const options = {
    ...host,
    repositoryKey: git?.key ?? '',
    source: git?.source ?? { checkOut: () => Promise.resolve([]), restore: () => Promise.resolve([]) },
    cache: openCache(env, log),
    folder: folder.environment,
    variables: sharedProfileVariables(env.WHOOSH_AGENT_PROFILE),
    gitConfig: git?.gitConfig,
    timeoutMs: PREPARED_WITHIN_MS,
  };
  const rules = source && (await rulesWithFile(source.git.repository, source.commit, file));
  if (source === undefined || rules?.isEmpty !== false) {
    const plan = {
      ...(await planOf(host, source, file)),
      install: undefined,
      setup: undefined,
      services: [],
    };
    return resources.use(createEnvironment({ ...options, plan, defaultBranch: undefined }));
  }
  const pipeline = resources.use(
    new Pipeline({
      ...options,
      rules,
      repository: source.git.repository,
      isTrusted: true,
      choices: openPlanChoices(host),
      installs: trustedInstalls(host),
      findDefaultCommit: () => source.defaultCommit,
    }),
  );
  await pipeline.plan();
  return pipeline.verifier.options.environment;
}
