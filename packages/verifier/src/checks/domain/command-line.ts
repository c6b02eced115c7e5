/** Prepares the shell line of a check, so that its output shows what has run. Whether it passes stays the same. */
import { type Command, parse } from 'unbash';
import { type RunnerOption, runnerOptions } from './runners.ts';

/** A chain prints this before its last command. */
export const LAST_COMMAND_MARK = '[last command of the check]';

const PREPARATION = /^(?:cd|export|source|\.|set|mkdir)$/;

export interface CheckLine {
  readonly line: string;
  /** Whether it prints {@link LAST_COMMAND_MARK}. */
  readonly isChain: boolean;
}

export function prepareLine(line: string, options = runnerOptions({})): CheckLine {
  const script = parse(line);
  const last = script.commands.at(-1)?.command;
  if (last === undefined || (script.errors ?? []).length > 0) return { line, isChain: false };
  const commands = last.type === 'AndOr' ? last.commands : [last];
  const isChain =
    last.type === 'AndOr' &&
    last.operators.every((operator) => operator === '&&') &&
    commands
      .slice(0, -1)
      .some((each) => each.type !== 'Command' || !PREPARATION.test(each.name?.value ?? ''));
  let prepared = line;
  // From the end, so that the earlier positions stay valid.
  for (const command of commands.toReversed()) {
    if (command.type === 'Command') prepared = withOptions(prepared, command, options);
    if (isChain && command === commands.at(-1))
      prepared = `${prepared.slice(0, command.pos)}echo '${LAST_COMMAND_MARK}' && ${prepared.slice(command.pos)}`;
  }
  return { line: prepared, isChain };
}

function withOptions(line: string, { name, suffix }: Command, options: readonly RunnerOption[]): string {
  if (name === undefined) return line;
  const { end } = suffix.at(-1) ?? name;
  const original = line.slice(name.pos, end);
  let text = original;
  for (const { command, unless, first, last } of options) {
    const start = command.exec(original)?.[0];
    if (start === undefined || unless?.test(original) || /^\S/.test(original.slice(start.length))) continue;
    text = [start, first, text.slice(start.length).trimStart(), last].filter(Boolean).join(' ');
  }
  return line.slice(0, name.pos) + text + line.slice(end);
}
