import { join } from 'node:path';
import { type Role, readRoleFile } from '@whoosh/agent-profiles/read';
import { ConfigError, readTextFile } from '@whoosh/lifecycle/config';
import { repositoryRoot } from '@whoosh/servers/paths';

const SHIPPED_ROLES = join(repositoryRoot, 'deploy', 'roles', 'human-roles.yaml');

/**
 * Reads the files of `WHOOSH_ROLES_FILES`. Throws a ConfigError with file, line and cure.
 *
 * @param profiles the ids of the coding agents
 */
export function checkRoleFiles(
  list: string,
  profiles?: readonly string[],
): { roles: Role[]; warnings: string[] } {
  const roles = readRoleFile(readTextFile(SHIPPED_ROLES), SHIPPED_ROLES).roles.map(({ id }) => id);
  const files = list.split(/[,\n]/).map((file) => file.trim());
  const read = files
    .filter(Boolean)
    .map((file) => readRoleFile(readTextFile(file), file, { roles, ...(profiles && { profiles }) }));
  const problems = read.flatMap((file) => file.problems);
  if (problems.length > 0) throw new ConfigError(problems);
  return { roles: read.flatMap((file) => file.roles), warnings: read.flatMap((file) => file.warnings) };
}

/** The roles of several files in one text, for the council service in a stack. */
export function readRoleFiles(list: string): Promise<string> {
  return Promise.try(() => JSON.stringify({ roles: checkRoleFiles(list).roles }));
}
