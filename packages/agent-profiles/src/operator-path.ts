import { type AgentProfile } from './profile.ts';

type Servers = NonNullable<AgentProfile['mcp_servers']>;

/** In the agent's home folder. The agent host writes the operator's PATH into it, as a line for the shell. An earlier host does not. */
export const OPERATOR_PATH_FILE = '.whoosh/operator-path';

/**
 * For servers that an agent reads from its files. The agent has the PATH of the repository, which may have an old Node, or a program with the
 * name of the server.
 */
export function withOperatorPath(servers: Servers): Servers {
  const launcher = ['/bin/sh', '-c', '[ ! -f "$0" ] || . "$0"; exec "$@"', `{home}/${OPERATOR_PATH_FILE}`];
  return Object.fromEntries(
    Object.entries(servers).map(([name, server]) => [
      name,
      'url' in server || server.variables?.['PATH'] !== undefined
        ? server
        : { ...server, command: [...launcher, ...server.command] },
    ]),
  );
}
