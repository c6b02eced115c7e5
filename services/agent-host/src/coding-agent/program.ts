import { once } from 'node:events';
import { type Writable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import { missingProgram } from '@whoosh/agent-profiles';
import { WorkspaceError } from '@whoosh/workspace';
import { type StartedProcess } from '@whoosh/workspace/isolation';
import { pinCommand } from './agent-program.ts';
import { AgentUnusable, type CodingAgentOptions } from './coding-agent.ts';

const OUTPUT_CHARACTERS_MAX = 4_000;
const CLOSE_TIMEOUT_MS = 1_000;

export interface Program {
  readonly child: StartedProcess & { readonly stdin: Writable };
  /** The last output of a program can arrive after its exit. The wait is short, because a process in the background can keep the output open. */
  readonly outputEnded: () => Promise<unknown>;
  /** The end of its error output. Waits a moment for a program that is just ending. */
  readonly errors: () => Promise<string>;
  readonly exited: Promise<string>;
}

/** Starts the program of a coding agent in its checkout, as the leader of its own process group. */
export async function startProgram({
  command,
  environment,
  isolation,
  checkout,
  programPath = environment['PATH'],
}: Pick<
  CodingAgentOptions,
  'command' | 'environment' | 'checkout' | 'isolation' | 'programPath'
>): Promise<Program> {
  const [program, ...args] = (await pinCommand(command, programPath)) ?? [];
  if (program === undefined) throw new AgentUnusable(missingProgram({ command: [...command] }));
  const launch = { program, args, cwd: checkout, env: environment, hasInput: true };
  const child = isolation.sandboxOf(checkout).spawn(launch, { isLeader: true }) as Program['child'];
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    errors = (errors + chunk).slice(-OUTPUT_CHARACTERS_MAX);
  });
  const exited = new Promise<string>((resolve) => {
    child.on('exit', (code: number | null, signal: string | null) =>
      resolve(signal === null ? `it exited with ${code}` : `it was stopped by ${signal}`),
    );
  });
  child.stdin.on('error', () => undefined);
  try {
    await once(child, 'spawn');
  } catch (cause) {
    if (cause instanceof WorkspaceError) throw new AgentUnusable(cause.message, { cause });
    throw new AgentUnusable(missingProgram({ command: [...command] }), { cause });
  }
  const closed = once(child, 'close');
  const outputEnded = () => Promise.race([closed, wait(CLOSE_TIMEOUT_MS, undefined, { ref: false })]);
  return {
    child,
    outputEnded,
    errors: async () => {
      await outputEnded();
      return errors.trim();
    },
    exited,
  };
}
