/** Finds what would stop a coding agent: a missing program. */
import { readFile } from 'node:fs/promises';
import { programProblem } from '@whoosh/agent-profiles/program';
import { readProfiles } from '@whoosh/agent-profiles/read';
import { isInstalled } from '@whoosh/lifecycle';
import { type Env } from './dev-settings.ts';

/** One sentence per problem. */
export async function setupProblems(env: Env): Promise<string[]> {
  const { WHOOSH_AGENTS_FILE: file } = env;
  const { profiles, warnings } = readProfiles(
    env,
    file ? await readFile(file, 'utf8') : env['WHOOSH_AGENTS'],
  );
  const programs = profiles.map((profile) =>
    programProblem(profile, (program) => isInstalled(program, env['PATH'])),
  );
  return [...warnings, ...programs].filter((problem) => problem !== undefined);
}
