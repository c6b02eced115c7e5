import { type Prepared } from './prepare.ts';
import { endOfWork, type Round } from './round.ts';
import { Turns } from './turns.ts';

/** Starts the coding agent in its workspace. While it works, the host tidies the cache. */
export async function startTurns(
  round: Round,
  { rules, session, workspace, onlyReads }: Prepared,
  state: 'executing' | 'reviewing',
): Promise<Turns> {
  const { git, cache, signal, log } = round;
  const startAgent: Round['startAgent'] = (agent) => round.startAgent({ ...agent, workspace, onlyReads });
  const turns = await Turns.start({ ...round, startAgent, signal: endOfWork(round) }, rules.limits, {
    state,
    resume: session,
  });
  void git
    .tidy()
    .catch((cause: unknown) => log.info({ err: cause }, 'repository in the cache not packed'))
    .then(() => cache.trim(signal));
  return turns;
}
