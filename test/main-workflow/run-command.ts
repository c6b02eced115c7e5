import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { compiledProgram, INHERITED_VARIABLES } from '@whoosh/testkit';
import { type SharedWhoosh } from './shared-whoosh.ts';

/** Runs the command `whoosh` with the token of this role. */
export function runCommand(
  { run, directory }: Pick<SharedWhoosh, 'run' | 'directory'>,
  args: readonly string[],
  role: 'admin' | 'user' = 'admin',
): Promise<{ readonly code: number; readonly out: string }> {
  const { gateway, tokens } = run.file();
  const env = { ...INHERITED_VARIABLES, HOME: directory, WHOOSH_URL: gateway, WHOOSH_TOKEN: tokens[role] };
  const main = compiledProgram(join(repositoryRoot, 'packages/cli/src/main.ts'));
  return new Promise((resolve) => {
    execFile(process.execPath, [main, ...args], { cwd: directory, env }, (error, out) =>
      resolve({ code: error === null ? 0 : Number(error.code), out }),
    );
  });
}
