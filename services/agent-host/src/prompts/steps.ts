/** What people and the agent read about a preparation that has failed. */
import { delimit } from '@whoosh/stdx';
import { CHECK_CAUSES } from '@whoosh/contracts/check-verdicts';
import { endOfOutput } from '@whoosh/workspace/domain';

/** The part of a workspace's `Step` that prompts need. */
interface StepResult {
  readonly name: string;
  readonly run: string;
  readonly status: string;
  readonly isGuessed: boolean;
  readonly exitCode: number | null;
  readonly output: string;
}

const COMMAND_CHARACTERS_MAX = 150;

/** Why no agent is started. A guessed step does not stop it. */
export function stoppingFailure(steps: readonly StepResult[]): string | undefined {
  const step = steps.find(({ status, isGuessed }) => status === 'failed' && !isGuessed);
  if (step === undefined) return undefined;
  return `The ${step.name} of the repository failed${howOf(step)}, so no agent was started. The end of its output:\n\n${fenced(step.output)}`;
}

/** Why no agent is started, when only the operator can mend the install. */
export function refusedFailure(step: StepResult): string {
  const { reason, nextStep } = CHECK_CAUSES.network;
  return `No agent was started, because ${reason}, and no CI could check a change instead. ${nextStep} The end of the output of the ${step.name}:\n\n${fenced(step.output)}`;
}

/** @param told the steps that the notices of the checks name already */
export function failedStepNotices(steps: readonly StepResult[], told: readonly string[] = []): string[] {
  return failed(steps)
    .filter(({ name }) => !told.includes(name))
    .map((step) => {
      const end = endOfOutput(step.output);
      return `The ${step.isGuessed ? 'detected ' : ''}step ${titleOf(step)} failed${howOf(step)} before the agent began: ${end}`;
    });
}

export function failedStepsPrompt(steps: readonly StepResult[]): string[] {
  return failed(steps).map(
    (step) =>
      `The step ${titleOf(step)} has failed in the current folder${howOf(step)}:\n${delimit('output', step.output)}`,
  );
}

function failed(steps: readonly StepResult[]): StepResult[] {
  return steps.filter(({ status }) => status === 'failed');
}

function titleOf({ name, run }: StepResult): string {
  return `${name} (\`${run.replaceAll('`', "'").replaceAll(/\s+/g, ' ').slice(0, COMMAND_CHARACTERS_MAX)}\`)`;
}

function howOf({ exitCode }: StepResult): string {
  return exitCode === null ? '' : ` with exit code ${exitCode}`;
}

export function fenced(text: string): string {
  const fence = '`'.repeat(Math.max(3, ...[...text.matchAll(/`+/g)].map(([marks]) => marks.length + 1)));
  return `${fence}\n${text}\n${fence}`;
}
