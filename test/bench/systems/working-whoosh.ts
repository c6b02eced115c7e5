import { IS_SHORT } from '../row.ts';
import { sharedSystem } from './shared-systems.ts';
import { type StartedCommand, startUp } from './start-command.ts';
import { startTeamGitea, type TeamGitea } from './team-gitea.ts';

export interface WorkingWhoosh extends StartedCommand {
  readonly giteaServer: TeamGitea;
}

/** Starts a Gitea and `whoosh up`. One agent runs the script in each issue. The short form shares the system with other rows. */
export function startWorkingWhoosh(): Promise<WorkingWhoosh> {
  return IS_SHORT ? sharedSystem('working', start) : start();
}

async function start(): Promise<WorkingWhoosh> {
  await using resources = new AsyncDisposableStack();
  const gitea = resources.use(await startTeamGitea());
  const whoosh = resources.use(await startUp({ gitea }));
  const owned = resources.move();
  return { ...whoosh, giteaServer: gitea, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
