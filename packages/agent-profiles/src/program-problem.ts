import { missingProgram } from './missing-program.ts';
import { type AgentProfile } from './profile.ts';

/** Returns a sentence when this machine does not have the program of a coding agent. */
export function programProblem(
  { command }: Pick<AgentProfile, 'command'>,
  isInstalled: (program: string) => boolean,
): string | undefined {
  const [program = ''] = command;
  // A placeholder, such as the Node of WHOOSH, always exists.
  return program.startsWith('{') || isInstalled(program) ? undefined : missingProgram({ command });
}
