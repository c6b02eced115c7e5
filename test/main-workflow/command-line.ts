import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '@whoosh/servers/paths';
import { compiledProgram, INHERITED_VARIABLES } from '@whoosh/testkit';

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly errors: string;
}

/** Runs the command `whoosh` with `home` as its folder and home, and `input` as standard input. */
export function runWhoosh(
  home: string,
  args: readonly string[],
  input: string | Buffer = '',
): Promise<CommandResult> {
  const env = { ...INHERITED_VARIABLES, HOME: home };
  const main = compiledProgram(join(repositoryRoot, 'packages/cli/src/main.ts'));
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [main, ...args], { cwd: home, env }, (error, out, errors) =>
      resolve({ code: error === null ? 0 : Number(error.code), out, errors }),
    );
    child.stdin?.end(input);
  });
}

/** Returns the output of a command that works on this machine, such as `subscribe`, for the data folder `home`. Throws when it fails. */
export async function runLauncher(
  home: string,
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<string> {
  const env = { ...INHERITED_VARIABLES, ...variables, WHOOSH_HOME: home };
  const main = compiledProgram(join(repositoryRoot, 'packages/launcher/src/main.ts'));
  return (await promisify(execFile)(process.execPath, [main, ...args], { cwd: home, env })).stdout;
}
