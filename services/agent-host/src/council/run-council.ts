import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { councils, type tasks } from '@whoosh/contracts';
import { killProcessesWith } from '@whoosh/lifecycle';
import { assert } from '@whoosh/stdx';
import { openCache } from '../cache/cache.ts';
import { AgentUnusable } from '../coding-agent/coding-agent.ts';
import { startAgent } from '../coding-agent/start-agent.ts';
import { publishable } from '../domain/fit-submission.ts';
import { limited } from '../domain/marked.ts';
import { openRepository } from '../git/open-repository.ts';
import { type HostWork } from '../agent-host.ts';
import { Transcript } from '../transcript/transcript.ts';
import { withRetry } from '../with-retry.ts';
import { FolderLimit } from '../work/folder-limit.ts';
import { RoundFolder } from '../work/round-folder.ts';
import { Turns } from '../work/turns.ts';
import { workingTimeOf } from '../work/working-time-of.ts';
import { CouncilMember, type Workplace } from './council-member.ts';

/** Then the member works without the files of the repository. */
const CHECKOUT_WITHIN_MS = 300_000;

/** A new start helps after a crash, but not against a rejected key, a missing program or an empty budget. */
const STARTS_MAX = 2;
const REASON_CHARACTERS_MAX = councils.FAILURE_CHARACTERS_MAX - 100;

/** Works as a member of a council until it ends. When the coding agent cannot work, the council gets the reason: an exit would only start it again. */
export async function runCouncil(options: HostWork): Promise<void> {
  const { env, session, signal, log, report, polls } = options;
  const { rest, taskId, role, agentId } = session;
  const councilId = env.CHORUS_COUNCIL_ID;
  assert(councilId, 'the caller has checked it');
  const task = await withRetry(() => rest.task(taskId), signal, log);
  const attempt = `${taskId}.${env.CHORUS_TASK_ATTEMPT ?? task.attempt}`;
  const run = `${attempt}.${role}`;
  // Left by a host that was killed: it would change the same checkout.
  await killProcessesWith('WHOOSH_RUN', run);
  await using limit = new FolderLimit({
    folder: join(env.WHOOSH_WORK_DIR, attempt, role),
    mibMax: env.WHOOSH_AGENT_DISK_MAX_MIB,
    log,
  });
  await using transcript = new Transcript({ agentId, rest, log });
  try {
    const folder = await RoundFolder.open(env.WHOOSH_WORK_DIR, attempt, role);
    const place = { env, session, folder, run, transcript, log };
    const { turn_minutes: turnMinutes, task_minutes: taskMinutes } = env.WHOOSH_AGENT_PROFILE.limits;
    const workingTime = await workingTimeOf(session, signal, log);
    const endPrograms = async () => void (await killProcessesWith('WHOOSH_RUN', run));
    const begin = async (): Promise<Workplace> => {
      const hasFiles = await checkOut(options, task, folder, run);
      const turns = await Turns.start(
        {
          signal: AbortSignal.any([signal, limit.full]),
          log,
          report,
          reportWait: (wait) => rest.reportWait(agentId, wait),
          transcript,
          workingTime,
          endPrograms,
          startAgent: (agent) => startAgent(place, agent),
        },
        { turnMinutes, taskMinutes },
        { state: 'executing' },
      );
      return { turns, checkout: folder.checkout, hasFiles };
    };
    for (let start = 1; ; start += 1) {
      // Prepared while the council forms. The first phase waits for it.
      const workplace = begin();
      workplace.catch(() => undefined);
      const common = { councilId, session, polls, workplace, report, signal, log };
      try {
        await new CouncilMember({ ...common, task: task.order ?? task }).run();
        return;
      } catch (cause) {
        if (signal.aborted || !(cause instanceof AgentUnusable)) throw cause;
        log.warn({ err: cause, start }, 'coding agent failed');
        transcript.add({ kind: 'error', text: cause.message });
        if (start === STARTS_MAX) {
          const reason = publishable(limited(cause.message, REASON_CHARACTERS_MAX));
          await withRetry(() => rest.reportFailure(councilId, reason), signal, log);
          return;
        }
        await workplace.then(({ turns }) => turns[Symbol.asyncDispose]()).catch(() => undefined);
        await killProcessesWith('WHOOSH_RUN', run);
      }
    }
  } finally {
    await killProcessesWith('WHOOSH_RUN', run);
    report({ state: 'completed' });
  }
}

/** Returns whether the checkout has the files of the repository. The member may read it, and the relay accepts no push from it. */
async function checkOut(
  { env, session, signal, log }: HostWork,
  { repository: name }: Pick<tasks.TaskView, 'repository'>,
  { checkout, path }: RoundFolder,
  run: string,
): Promise<boolean> {
  await rm(checkout, { recursive: true, force: true });
  await mkdir(checkout, { recursive: true, mode: 0o700 });
  if (name === null) return false;
  const remote = {
    endpoint: env.WHOOSH_ENDPOINT ?? '',
    repository: () => Promise.resolve(name),
    token: () => session.token,
  };
  const limit = AbortSignal.any([signal, AbortSignal.timeout(CHECKOUT_WITHIN_MS)]);
  try {
    await using git = await openRepository({
      folder: path,
      cache: openCache(env, log),
      remote,
      facts: undefined,
      run,
      signal: limit,
      log,
    });
    const head = await git.repository.fetchDefault();
    if (head !== undefined) await git.source.checkOut(checkout, head);
    return head !== undefined;
  } catch (cause) {
    signal.throwIfAborted();
    log.warn({ err: cause, repository: name }, 'repository not read, the member works without its files');
    return false;
  }
}
