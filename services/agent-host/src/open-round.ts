/** Opens what a round works with: its isolation, its folder and its repository. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { type AgentSession } from '@whoosh/deployed-agent';
import { killProcessesWith } from '@whoosh/lifecycle';
import { assert } from '@whoosh/stdx';
import { endAgentPrograms } from './coding-agent/environment.ts';
import { startAgent } from './coding-agent/start-agent.ts';
import { readAttachment, uploadScreenshot } from './git/attachments.ts';
import { openRepository } from './git/open-repository.ts';
import { trustedInstalls } from './installs/trusted-installs.ts';
import { type FolderLimit } from './machine/folder-limit.ts';
import { openIsolation } from './machine/open-isolation.ts';
import { RoundFolder } from './round/round-folder.ts';
import { roundReport } from './round/round-report.ts';
import { type Round } from './round/round.ts';
import { workingTimeOf } from './round/working-time-of.ts';

/** After the stop signal, unfinished work is still pushed. The orchestrator kills the process after 6 s. */
const SAVE_WITHIN_MS = 4_000;

/** The agent of a round, with the tokens for its task. */
export type WorkSession = Pick<AgentSession, 'agentId' | 'role' | 'taskId' | 'rest' | 'token' | 'modelToken'>;

/** What is known of a round before its folder is open. */
export type KnownRound = Pick<
  Round,
  | 'task'
  | 'isTrusted'
  | 'answeredFeedback'
  | 'fallback'
  | 'session'
  | 'readTask'
  | 'timer'
  | 'cache'
  | 'slots'
  | 'transcript'
  | 'signal'
  | 'folderFull'
  | 'log'
>;

interface OpenOptions extends Pick<Round, 'env' | 'report' | 'run'> {
  readonly session: WorkSession;
  /** The folder of the round. */
  readonly path: string;
  readonly limit: FolderLimit;
}

export async function openRound(
  { env, session, report, run, path, limit }: OpenOptions,
  known: KnownRound,
  resources: AsyncDisposableStack,
): Promise<Round> {
  const { WHOOSH_AGENT_PROFILE: profile, WHOOSH_ENDPOINT: endpoint } = env;
  assert(endpoint, 'checked when the environment was read');
  const { task, isTrusted, readTask, cache, transcript, signal, log } = known;
  const reports = roundReport(task.claims, report);
  const workingTime = workingTimeOf(session, signal, log);
  // Its error is thrown below, when the folders are open.
  workingTime.catch(() => undefined);
  // A host that was killed can have left processes, which would change the same checkout.
  await killProcessesWith('WHOOSH_RUN', run);
  const isolation = resources.use(await openIsolation({ limit, env, folder: path, isTrusted, log }));
  const folder = await RoundFolder.open(path, isolation, profile);
  const access = {
    endpoint,
    repository: async () => (await readTask()).repository,
    token: () => session.token,
  };
  const git = await openRepository({
    isolation,
    cache,
    run,
    log,
    folder: folder.path,
    remote: { ...access, knownName: task.repository },
    facts: task.git,
    mayPush: workRules(task).pushesTo !== null,
    branches: { own: task.branch, base: task.base_branch },
    signal: delayed(signal, SAVE_WITHIN_MS),
  });
  resources.use(git);
  // A sandbox starts with its first use. So it starts during the fetch, and the next use reports a failure.
  isolation.files.exists(folder.agent).catch(() => undefined);
  return {
    ...known,
    number: env.WHOOSH_ROUND,
    profile,
    isolation,
    folder,
    workingTime: await workingTime,
    git,
    installs: trustedInstalls({ session, signal, log }),
    env,
    run,
    secrets: () => [session.token, session.modelToken].filter((token) => token !== undefined),
    startAgent: (agent) => startAgent({ env, session, folder, run, isolation, transcript, log }, agent),
    endPrograms: () => endAgentPrograms(run),
    readAttachment: (id) => readAttachment(access, id, { signal, log }),
    uploadScreenshot: (name, content) => uploadScreenshot(access, name, content, { signal, log }),
    ...reports,
    reportWait: (wait) => session.rest.reportWait(session.agentId, wait),
  };
}

/** Aborts some time after another signal. */
function delayed(signal: AbortSignal, ms: number): AbortSignal {
  const later = new AbortController();
  const abort = () => setTimeout(() => later.abort(), ms).unref();
  signal.addEventListener('abort', abort, { once: true });
  return later.signal;
}
