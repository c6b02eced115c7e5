import { join } from 'node:path';
import { councils } from '@whoosh/contracts';
import { killProcessesWith } from '@whoosh/lifecycle';
import { assert, excerpt, publishable } from '@whoosh/stdx';
import { AgentUnusable } from '../coding-agent/coding-agent.ts';
import { type HostWork } from '../host-work.ts';
import { FolderLimit } from '../machine/folder-limit.ts';
import { openIsolation } from '../machine/open-isolation.ts';
import { RoundFolder } from '../round/round-folder.ts';
import { workingTimeOf } from '../round/working-time-of.ts';
import { Transcript } from '../transcript/transcript.ts';
import { withRetry } from '../with-retry.ts';
import { CouncilMember } from './council-member.ts';
import { type Input } from './planning-input.ts';
import { Workplace } from './workplace.ts';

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
  // A host that was killed can have left processes, which would change the same checkout.
  await killProcessesWith('WHOOSH_RUN', run);
  const path = join(env.WHOOSH_WORK_DIR, attempt, role);
  await using limit = new FolderLimit({
    folder: path,
    mibMax: env.WHOOSH_AGENT_DISK_MAX_MIB,
    log,
  });
  await using transcript = new Transcript({ agentId, rest, log });
  try {
    await using isolation = await openIsolation({ limit, env, folder: path, log });
    const folder = await RoundFolder.open(path, isolation, env.WHOOSH_AGENT_PROFILE);
    const workingTime = await workingTimeOf(session, signal, log);
    const place = {
      ...options,
      repository: task.repository,
      isolation,
      folder,
      run,
      transcript,
      workingTime,
    };
    const openWorkplace = (input: Input) =>
      Workplace.open({ ...place, signal: AbortSignal.any([signal, limit.full]) }, input);
    for (let start = 1; ; start += 1) {
      try {
        await new CouncilMember({ councilId, session, polls, openWorkplace, report, signal, log }).run();
        return;
      } catch (cause) {
        if (signal.aborted || !(cause instanceof AgentUnusable)) throw cause;
        log.warn({ err: cause, start }, 'coding agent failed');
        transcript.add({ kind: 'error', text: cause.message });
        if (start === STARTS_MAX) {
          const reason = publishable(excerpt(cause.message, REASON_CHARACTERS_MAX));
          await withRetry(() => rest.reportFailure(councilId, reason), signal, log);
          return;
        }
        await killProcessesWith('WHOOSH_RUN', run);
      }
    }
  } finally {
    await killProcessesWith('WHOOSH_RUN', run);
    report({ state: 'completed' });
  }
}
