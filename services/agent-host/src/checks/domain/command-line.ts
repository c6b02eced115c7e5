/** Prepares the shell line of a check, so that its output shows what has run. Whether it passes stays the same. */
import { type Command, parse } from 'unbash';

/** A chain prints this before its last command. */
export const LAST_COMMAND_MARK = '[last command of the check]';

/** Without these options, a known failure would keep later tests from running, or hide their output. */
const OPTIONS = [
  { command: /^cargo (?:\+\S+ )?test\b/, option: '--no-fail-fast', present: /fail-fast/ },
  { command: /^(?:\.\/gradlew|gradle)\b/, option: '--continue', present: /-continue/ },
  { command: /^ctest\b/, option: '--output-on-failure', present: /--output-on-failure|--build-and-test/ },
];
const PREPARATION = /^(?:cd|export|source|\.|set|mkdir)$/;

export interface CheckLine {
  readonly line: string;
  /** Whether it prints {@link LAST_COMMAND_MARK}. */
  readonly isChain: boolean;
}

export function prepareLine(line: string): CheckLine {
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
    if (command.type === 'Command') prepared = withOption(prepared, command);
    if (isChain && command === commands.at(-1))
      prepared = `${prepared.slice(0, command.pos)}echo '${LAST_COMMAND_MARK}' && ${prepared.slice(command.pos)}`;
  }
  return { line: prepared, isChain };
}

function withOption(line: string, { name, end }: Command): string {
  if (name === undefined) return line;
  const text = line.slice(name.pos, end);
  for (const { command, option, present } of OPTIONS) {
    const start = command.exec(text)?.[0];
    if (start === undefined || present.test(text) || /^\S/.test(text.slice(start.length))) continue;
    const at = name.pos + start.length;
    return `${line.slice(0, at)} ${option}${line.slice(at)}`;
  }
  return line;
}
