/** Prepares the shell line of a check, so that its output shows what has run. Whether it passes stays the same. */
import { mayRunTests, type RunnerRequest, withRunnerOptions } from '@whoosh/ecosystems/runners';
import { parse, type Statement } from 'unbash';

/** A chain prints this before its last command. */
export const LAST_COMMAND_MARK = '[last command of the check]';

/** A command such as `cd web` checks nothing, so it makes no chain. */
const PREPARATION = /^(?:cd|export|source|\.|set|mkdir)$/;

/** After `||`, such a command gives the exit code 0. */
const SUCCESS = /^(?:true|:|exit 0|echo\b.*)$/s;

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

/** Whether the line ends with tests whose failure it ignores, as `npm test || true` does. */
export function ignoresTests(line: string): boolean {
  const ignores = (statements: readonly Statement[]): boolean => {
    const last = statements.at(-1)?.command;
    const end = last?.type === 'AndOr' ? last.commands.at(-1) : last;
    if (end?.type === 'BraceGroup' || end?.type === 'Subshell') return ignores(end.body.commands);
    if (last?.type !== 'AndOr' || last.operators.at(-1) !== '||') return false;
    return SUCCESS.test(line.slice(end?.pos, end?.end)) && mayRunTests(line.slice(last.pos, end?.pos));
  };
  return line.includes('||') && ignores(parse(line).commands);
}
