import { IS_SHORT } from '../row.ts';
import { sharedSystem } from './shared-systems.ts';
import { type CommandOptions, type StartedCommand, startUp } from './start-command.ts';
import { startTeamGitea, type TeamGitea } from './team-gitea.ts';

export const IN_SANDBOX = { WHOOSH_SANDBOX: 'on' } as const;
/** The manual gives WHOOSH an account of its own. The token of the benchmarks is an administrator's, which would count as a person's. */
export const AS_BOT = { WHOOSH_GITEA_ACCOUNT: 'bot' } as const;

export interface WorkingWhoosh extends StartedCommand {
  readonly giteaServer: TeamGitea;
}

/** Starts a Gitea and `whoosh up`. One agent runs the script in each issue. The short form shares one system, which ignores `env`. */
export function startWorkingWhoosh(env: CommandOptions['env'] = {}): Promise<WorkingWhoosh> {
  return IS_SHORT ? sharedSystem('working', () => start({})) : start(env);
}

async function start(env: NonNullable<CommandOptions['env']>): Promise<WorkingWhoosh> {
  await using resources = new AsyncDisposableStack();
  const gitea = resources.use(await startTeamGitea());
  const whoosh = resources.use(await startUp({ gitea, env }));
  const owned = resources.move();
  return { ...whoosh, giteaServer: gitea, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
