import { shorten } from '@whoosh/stdx';
import { type Isolation } from '../isolation/isolation.ts';
import { outputWithCause } from './domain/end-of-output.ts';
import { refusedConnections, REASONS_MAX } from './refused-connections.ts';
import { type CommandResult, type EnvironmentOptions, type Progress, type Step } from './types.ts';

const TEXT_CHARACTERS_MAX = 4_000;

export type PlannedStep = Pick<Step, 'name' | 'run' | 'isGuessed' | 'isOptional'>;
export type Execute = () => Promise<CommandResult> | CommandResult;

export interface Display {
  readonly isolation: Pick<Isolation, 'refusalsSince' | 'ruleOutOutage'>;
  readonly transcript: EnvironmentOptions['transcript'];
  /** Is added to each title. */
  readonly label: string | undefined;
}

/** Shows a command and its result in the transcript. The output of a failed one also names the hosts that it could not reach. */
export async function showCommand(
  { transcript, label, isolation }: Display,
  { name, run }: Pick<Step, 'name' | 'run'>,
  execute: Execute,
): Promise<CommandResult> {
  const entry = { kind: 'check', id: transcript.newId(), title: label ? `${name} ${label}` : name } as const;
  transcript.add({ ...entry, status: 'running', text: shorten(`$ ${run}`, TEXT_CHARACTERS_MAX) });
  const startedMs = performance.now();
  let ended: CommandResult;
  try {
    ended = await execute();
    if (ended.exitCode !== 0) await isolation.ruleOutOutage?.({ name, output: ended.wholeOutput, startedMs });
  } catch (cause) {
    const text = shorten(`$ ${run}\n\n[Stopped before its end.]`, TEXT_CHARACTERS_MAX);
    // Without a status, because it has neither passed nor failed.
    transcript.add({ ...entry, title: `${entry.title} (stopped)`, text });
    throw cause;
  }
  // Many programs only print that a download failed.
  const refusals =
    ended.exitCode === 0
      ? []
      : (isolation.refusalsSince(startedMs)?.slice(-REASONS_MAX) ?? (await refusedConnections(startedMs)));
  const result = withNotes({ ...ended, ...(refusals.length > 0 && { refusals }) }, refusals);
  const text = shorten(`$ ${run}\n\n${result.output}`, TEXT_CHARACTERS_MAX);
  transcript.add({ ...entry, status: result.exitCode === 0 ? 'done' : 'failed', text });
  return result;
}

/** Shows a step of the preparation. */
export async function showStep(display: Display, step: PlannedStep, execute: Execute): Promise<Step> {
  return stepOf(step, await showCommand(display, step, execute));
}

/** For a step of the preparation. The cause of its failure often stands before a long usage text or trace. */
export function withCause(result: CommandResult): CommandResult {
  if (result.exitCode === 0) return result;
  return withNotes({ ...result, output: outputWithCause(result.wholeOutput) }, result.refusals ?? []);
}

/** A note gets its own lines also when a program has quoted it, because an excerpt leaves out warnings and long lines. */
export function withNotes(result: CommandResult, notes: readonly string[]): CommandResult {
  const added = notes.filter((note) => !`\n${result.output}\n`.includes(`\n${note}\n`));
  return added.length === 0
    ? result
    : { ...result, output: [result.output, ...added].join('\n\n').trimStart() };
}

/** The progress during the preparation of a checkout. */
export function preparing(notes: string): Progress {
  return { state: 'planning', step: 'installing', notes };
}

/** The result of a step that the verifier has done or refused by itself. */
export function resultOf(exitCode: number | null, output: string): CommandResult {
  return { exitCode, output, wholeOutput: output };
}

export function stepOf(step: PlannedStep, { exitCode, output }: CommandResult): Step {
  const { name, run, isGuessed, isOptional } = step;
  const status = exitCode === 0 ? 'passed' : 'failed';
  return { name, run, isGuessed, ...(isOptional && { isOptional }), status, exitCode, output };
}

export function endsPreparation(step: Step): boolean {
  return step.status === 'failed' && !step.isGuessed;
}
