import { type PrintLine, withProgress } from '@whoosh/servers/messages';
import { OwnedProcess } from '@whoosh/servers/processes';

const outputKeptBytes = 8_000;

export interface Step {
  readonly what: string;
  readonly file: string;
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

/** Runs a program to its end. Prints its output only when it fails. */
export async function runToEnd(step: Step, print: PrintLine): Promise<void> {
  const { what, file, args, env, cwd } = step;
  let output = '';
  const child = await OwnedProcess.start({
    file,
    args,
    onOutput: (chunk) => void (output = (output + chunk.toString()).slice(-outputKeptBytes)),
    ...(env === undefined ? {} : { env }),
    ...(cwd === undefined ? {} : { cwd }),
  });
  const { code, signal } = await withProgress(what, () => child.exited, { print });
  if (code === 0) return;
  const problems = output.replaceAll(/^\{"level":"info".*\n/gm, '').trim();
  throw new Error(`${what} failed (${signal ?? `code ${code}`}):\n${problems}`);
}
