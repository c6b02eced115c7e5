/** The user's coding agents, and what would stop them: a missing program. */
import { isBuiltin } from '@whoosh/agent-profiles';
import { programProblem } from '@whoosh/agent-profiles/program';
import { type ProfilesRead, readProfiles } from '@whoosh/agent-profiles/read';
import { readTextFile } from '@whoosh/lifecycle/config';
import { isInstalled } from '@whoosh/lifecycle';
import { checkRoleFiles } from './read-role-files.ts';
import { type Env } from './dev-settings.ts';

export function profilesOf(env: Env): Promise<ProfilesRead> {
  const { WHOOSH_AGENTS_FILE: file } = env;
  return Promise.try(() =>
    file ? readProfiles(env, readTextFile(file), file) : readProfiles(env, env['WHOOSH_AGENTS']),
  );
}

/** The ids of the profiles whose work can cost money: all but those of the built-in agent. */
export async function ownAgents(env: Env): Promise<string[]> {
  const { profiles } = await profilesOf(env);
  return profiles.filter((profile) => !isBuiltin(profile)).map(({ id }) => id);
}

/** One sentence per problem. */
export async function setupProblems(env: Env): Promise<string[]> {
  const { profiles, warnings } = await profilesOf(env);
  const programs = profiles.map((profile) =>
    programProblem(profile, (program) => isInstalled(program, env['PATH'])),
  );
  const roles = checkRoleFiles(
    env['WHOOSH_ROLES_FILES'] ?? '',
    profiles.map(({ id }) => id),
  );
  return [...warnings, ...roles.warnings, ...programs].filter((problem) => problem !== undefined);
}
