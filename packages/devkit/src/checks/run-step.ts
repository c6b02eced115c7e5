import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { OwnedProcess, repositoryRoot } from '@whoosh/servers';
import { type CheckStep, type StepResult } from './check-steps.ts';

const SILENCE_MS_MAX = 10_000;
const OUTPUT_KEPT_BYTES = 64_000;

export interface StepOptions {
  /** Added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  /** Stops the step. */
  readonly signal?: AbortSignal;
  /** Gives the program a lower priority. */
  readonly isBackground?: boolean;
}

/** Runs an installed program and prints its output. When it prints nothing for 10 s, a line shows how long it has run. */
export async function runStep(
  { name, command, proof }: CheckStep,
  { env, signal: stopping, isBackground = false }: StepOptions = {},
): Promise<StepResult> {
  console.log(`\n── ${name}: ${command.slice(0, 4).join(' ')}`);
  const startedMs = performance.now();
  const seconds = (): number => (performance.now() - startedMs) / 1_000;
  let output = '';
  using alive = setInterval(() => console.log(`  … ${name} (${Math.round(seconds())} s)`), SILENCE_MS_MAX);
  const [file, ...args] = command;
  const program = await OwnedProcess.start({
    file: join(repositoryRoot, 'node_modules', '.bin', file),
    args,
    cwd: repositoryRoot,
    env: { ...process.env, ...env, ...(process.stdout.isTTY ? { FORCE_COLOR: '1' } : { NO_COLOR: '1' }) },
    onOutput: (chunk) => {
      alive.refresh();
      process.stdout.write(chunk);
      output = (output + chunk.toString()).slice(-OUTPUT_KEPT_BYTES);
    },
  });
  if (isBackground && !program.isOver) setPriority(program.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  const stop = (): void => void program.stop();
  stopping?.addEventListener('abort', stop);
  const { code, signal } = await program.exited;
  stopping?.removeEventListener('abort', stop);
  const proved = proof === undefined || proof.test(output);
  const note = code === 0 ? (proved ? '' : 'checked no files') : `ended with ${signal ?? `code ${code}`}`;
  return { name, passed: code === 0 && proved, seconds: seconds(), note };
}
