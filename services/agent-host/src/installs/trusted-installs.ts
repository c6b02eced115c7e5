import { setTimeout as wait } from 'node:timers/promises';
import { type environments } from '@whoosh/contracts';
import { RestError } from '@whoosh/deployed-agent';
import { type TrustedInstall, type TrustedInstalls } from '@whoosh/workspace';
import { downloadArchive, type TransferOptions } from './archive-transfer.ts';
import { withRetry } from '../with-retry.ts';

/** The longer pause leaves most of the agent's rate limit to its other requests. */
const POLL = { firstMs: 300, laterMs: 2_000, firstPolls: 15 };
/** An outage, or a monitor of an earlier version, gets about two minutes. */
const ATTEMPTS_MAX = 25;
/** An archive can be deleted between its run and its download. */
const RUNS_MAX = 2;

/** Asks the monitor for installs on the default branch. The monitor ends each run in time, so the wait has no limit of its own. */
export function trustedInstalls(options: TransferOptions): TrustedInstalls {
  return {
    request: (key, archive) =>
      install(options, key, archive).catch((cause: unknown) => {
        if (options.signal.aborted || !(cause instanceof RestError)) throw cause;
        options.log.warn({ err: cause }, 'install on the default branch not available');
        return { state: 'unavailable', reason: cause.message };
      }),
  };
}

async function install(
  options: TransferOptions,
  key: string,
  archive: string | undefined,
): Promise<TrustedInstall> {
  for (let runs = 0; runs < RUNS_MAX; runs += 1) {
    const { state, exit_code: exitCode, text } = await awaitRun(options, key, archive !== undefined);
    if (state === 'failed') return { state, exitCode, output: text };
    if (state !== 'cached') return { state: 'unavailable', reason: text };
    if (archive === undefined || (await downloadArchive(options, key, archive))) return { state };
  }
  return {
    state: 'unavailable',
    reason: 'Its archive was deleted before it was read. An operator can raise WHOOSH_INSTALL_CACHE_MAX_MIB.',
  };
}

async function awaitRun(
  { session, signal, log }: TransferOptions,
  key: string,
  needsArchive: boolean,
): Promise<environments.InstallState> {
  let runId: string | null = null;
  for (let polls = 0; ; polls += 1) {
    const request = { key, needs_archive: needsArchive, ...(runId !== null && { run_id: runId }) };
    const ask = (): Promise<environments.InstallState> => session.rest.requestInstall(request);
    const answer = await withRetry(ask, signal, log, ATTEMPTS_MAX);
    if (answer.state !== 'open') return answer;
    runId = answer.run_id;
    await wait(polls < POLL.firstPolls ? POLL.firstMs : POLL.laterMs, undefined, { signal });
  }
}
