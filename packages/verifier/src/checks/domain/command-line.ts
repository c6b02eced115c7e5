/** Prepares the shell line of a check, so that its output shows what has run. Whether it passes stays the same. */
import { type RunnerRequest, withRunnerOptions } from '@whoosh/ecosystems/runners';
import { parse } from 'unbash';

/** A chain prints this before its last command. */
export const LAST_COMMAND_MARK = '[last command of the check]';

/** A command such as `cd web` checks nothing, so it makes no chain. */
const PREPARATION = /^(?:cd|export|source|\.|set|mkdir)$/;

export interface CheckLine {
  readonly line: string;
  /** Whether the line prints {@link LAST_COMMAND_MARK}. */
  readonly isChain: boolean;
}

/** In a chain such as `lint && test`, a known failure of the first command hides the last one. So the line marks when that one begins. */
export function prepareLine(original: string, request: RunnerRequest): CheckLine {
  const line = withRunnerOptions(original, request);
  const script = parse(line);
  const last = script.commands.at(-1)?.command;
  const isChain =
    (script.errors ?? []).length === 0 &&
    last?.type === 'AndOr' &&
    last.operators.every((operator) => operator === '&&') &&
    last.commands
      .slice(0, -1)
      .some((each) => each.type !== 'Command' || !PREPARATION.test(each.name?.value ?? ''));
  if (!isChain) return { line, isChain };
  const at = last.commands.at(-1)?.pos;
  return { line: `${line.slice(0, at)}echo '${LAST_COMMAND_MARK}' && ${line.slice(at)}`, isChain };
}
