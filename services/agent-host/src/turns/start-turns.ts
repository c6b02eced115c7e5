import { pause } from '@whoosh/lifecycle';
import { readGuides } from '../git/read-guides.ts';
import { guidesPrompt } from '../prompts/guides.ts';
import { ChangedFiles } from '../overlaps/changed-files.ts';
import { watchFiles } from './watch-files.ts';
import { type Prepared } from '../round/prepare.ts';
import { endOfWork, type Round } from '../round/round.ts';
import { Turns } from './turns.ts';

/** Starts the coding agent in its workspace. While it works, the host tidies the cache and reports the files in work. */
export async function startTurns(
  round: Round,
  prepared: Prepared,
  state: 'executing' | 'reviewing',
): Promise<Turns> {
  const { rules, session, workspace, onlyReads } = prepared;
  const { git, cache, signal, log } = round;
  const startAgent: Round['startAgent'] = (agent) => round.startAgent({ ...agent, workspace, onlyReads });
  const notes = guidesPrompt(await readGuides(git.repository, prepared.base));
  const turns = await Turns.start({ ...round, startAgent, signal: endOfWork(round) }, rules.limits, {
    state,
    resume: session,
    notes,
  });
  void git
    .tidy()
    .catch((cause: unknown) => log.info({ err: cause }, 'repository in the cache not packed'))
    .then(() => cache.trim(signal));
  void watchOverlaps(round, prepared, turns);
  return turns;
}

/** The monitor names no repository for a round that changes no files. */
async function watchOverlaps(
  round: Round,
  { checkout, branch, start }: Prepared,
  turns: Turns,
): Promise<void> {
  const { task, git, session, transcript, reportFiles, log } = round;
  const repository = task.claims?.repository;
  if (repository === undefined) return;
  await watchFiles(
    {
      files: new ChangedFiles({ repository: git.repository, checkout, branch, start }),
      turns,
      report: (paths) => reportFiles({ repository, paths }),
      readOverlaps: () => session.rest.overlaps(session.taskId),
      transcript,
      pause,
      log,
    },
    turns.closed,
  );
}
