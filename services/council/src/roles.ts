import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readRoleFile, type Role } from '@whoosh/agent-profiles/read';
import { ConfigError, readTextFile } from '@whoosh/lifecycle/config';
import { type councils } from '@whoosh/contracts';
import { CORE_ROLES } from './domain/core-seats.ts';
import { OPTIONAL_ROLES } from './domain/optional-seats.ts';

export type { Role };

const ROLES_DIRECTORY = fileURLToPath(new URL('../../../deploy/roles/', import.meta.url));

/**
 * Reads the roles in `deploy/roles`, then the given files, and then `text`, the content of a further file. Each of them changes the fields
 * that it names, and keeps the others. Throws a {@link ConfigError} with file, line and cure.
 *
 * @param warn gets each entry that has no effect
 */
export function readRoles(
  files: readonly string[],
  text?: string,
  warn: (warning: string) => void = () => undefined,
): ReadonlyMap<string, Role> {
  const known = { roles: [...CORE_ROLES, ...OPTIONAL_ROLES] };
  const read = [
    ...[...shippedFiles(), ...files].map((file) => readRoleFile(readTextFile(file), file, known)),
    readRoleFile(text ?? '', 'WHOOSH_ROLES', known),
  ];
  const problems = read.flatMap((file) => file.problems);
  if (problems.length > 0) throw new ConfigError(problems);
  for (const warning of read.flatMap((file) => file.warnings)) warn(warning);
  const roles = new Map<string, Role>();
  for (const role of read.flatMap((file) => file.roles)) {
    const before = roles.get(role.id);
    roles.set(role.id, { ...before, ...role, defaults: { ...before?.defaults, ...role.defaults } });
  }
  return roles;
}

function shippedFiles(): string[] {
  return readdirSync(ROLES_DIRECTORY)
    .filter((name) => name.endsWith('.yaml'))
    .toSorted()
    .map((name) => join(ROLES_DIRECTORY, name));
}

/** What a role says about the agent of its seat. */
export function agentOfRole(role: Role | undefined): councils.RoleAgent {
  const { description, system_prompt, image, profile, defaults } = role ?? {};
  return { description, system_prompt, image, profile, expertise: defaults?.expertise };
}
