import { type taskDetails } from '@whoosh/contracts';
import { type EnvironmentPlan, isCiFile } from '@whoosh/environment-plan';
import { type Round } from './round.ts';

/** Returns undefined when the monitor does not answer, as that of an earlier release. */
export async function readCheckHistory(
  { session, log }: Pick<Round, 'session' | 'log'>,
  commit?: string,
): Promise<taskDetails.CheckHistory | undefined> {
  try {
    return await session.rest.checkHistory(session.taskId, commit);
  } catch (error) {
    log.info({ err: error }, 'earlier checks not read');
    return undefined;
  }
}

/** A CI that runs only for pull requests has no status on the base, so its files count too. */
export async function mayHaveCi(round: Round, base: string, { leftOut }: EnvironmentPlan): Promise<boolean> {
  if (leftOut.some(({ reason }) => reason === 'other_ci')) return true;
  if ((await round.git.repository.paths(base)).some(isCiFile)) return true;
  return (await readCheckHistory(round, base))?.has_ci !== false;
}
