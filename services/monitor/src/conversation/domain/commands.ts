/** The commands `@whoosh plan`, `go`, `reproduce`, `brief`, `setup` and `allow`. */
import { type tasks } from '@whoosh/contracts';
import { WORK_KINDS, type WorkKind } from '@whoosh/contracts/work-kinds';
import { mentions, ownWords } from './own-words.ts';
import { ALLOW_LINE_CHARACTERS_MAX, isPathWord } from '@whoosh/contracts/consent';

export interface IssueCommand {
  readonly name: tasks.CommandName;
  /** With `reproduce`: a tag, a branch or a commit. */
  readonly since?: string | undefined;
}

const LINE = /^(@[\w.-]*\w)[,:]?\s+(?:(plan|go|brief|reproduce)|reproduce\s+since\s+(\S{1,200}?))[.!]?$/i;
/** A longer line is no command, and the pattern need not read it. */
const LINE_CHARACTERS_MAX = 300;

/** A command is a whole line, outside of quotes and code. So "@whoosh go through the handlers" is none. */
export function commandsIn(body: string, names: readonly string[]): IssueCommand[] {
  if (!mentions(body, names)) return [];
  return ownWords(body.replaceAll(/\bsince `([^`\s]{1,200})`/gi, 'since $1'))
    .split('\n')
    .flatMap((line) => {
      const [, to = '', word = 'reproduce', since] =
        (line.length <= LINE_CHARACTERS_MAX && LINE.exec(line.trim())) || [];
      return mentions(to, names)
        ? { name: word.toLowerCase() as tasks.CommandName, ...(since && { since }) }
        : [];
    });
}

const SETUP_LINE = /^(@[\w.-]*\w)[,:]?\s+set([ -]?)up(?:([.!,:;]| +[-–—])(?:\s+|$)|\s+|$)/i;
/** "setup a cache" asks for a change, and "setup is slow" for nothing. */
const SENTENCE =
  /^(?:an?|the|some|my|our|is|isn't|was|has|does|doesn't|did|fails|failed|takes|seems|should|of)\b/i;
const SCREENSHOTS = /^(?:the )?(?:screenshots?|previews?)\b/i;

/** Returns what follows the command in its line, or undefined for any other line. */
function readSetupLine(line: string, names: readonly string[]): string | undefined {
  const [command = '', to = '', gap, mark] = SETUP_LINE.exec(line.trim().slice(0, LINE_CHARACTERS_MAX)) ?? [];
  if (!mentions(to, names)) return undefined;
  const hint = line.trim().slice(command.length);
  const isHint = gap === '' && !SENTENCE.test(hint) && !hint.endsWith('?');
  return hint === '' || mark !== undefined || isHint || SCREENSHOTS.test(hint) ? hint : undefined;
}

/** Unlike the other commands, `setup` is about the repository, and leaves the work on its issue alone. */
export function asksForSetup(body: string, names: readonly string[]): boolean {
  return (
    mentions(body, names) &&
    ownWords(body)
      .split('\n')
      .some((line) => readSetupLine(line, names) !== undefined)
  );
}

export function withoutSetupCommand(body: string, names: readonly string[]): string {
  return body
    .split('\n')
    .map((line) => readSetupLine(line, names) ?? line)
    .join('\n')
    .trim();
}

const TRY_AGAIN = /(?<![\w@/.])(@[\w.-]*\w)[,:]?[ \t]+(?:please[ \t]+)?try again\b/gi;

/** Whether a text says `@whoosh try again`, outside of quotes and code. Other words can stand around it. */
export function asksToTryAgain(body: string, names: readonly string[]): boolean {
  return (
    mentions(body, names) &&
    [...ownWords(body).matchAll(TRY_AGAIN)].some(([, to = '']) => mentions(to, names))
  );
}

const ALLOW_LINE = new RegExp(
  String.raw`^ {0,3}(@[\w.-]*\w)[,:]?[ \t]+allow[ \t]+(.{1,${ALLOW_LINE_CHARACTERS_MAX}})$`,
  'gim',
);

/** The paths of each line `@whoosh allow PATH…`, outside of quotes and code. A path with spaces stands in backticks or double quotes. */
export function allowLines(body: string, names: readonly string[]): string[][] {
  return [...ownWords(body.replaceAll(ALLOW_LINE, quoteCode)).matchAll(ALLOW_LINE)]
    .filter(([, to = '']) => mentions(to, names))
    .map(([, , list = '']) => readPaths(list));
}

export function allowedPaths(body: string, names: readonly string[]): string[] {
  return allowLines(body, names).flat();
}

function quoteCode(line: string): string {
  return line.replaceAll(/`([^`]+)`/g, '"$1"');
}

/** Any other word can be an exception or a condition, so a list with one has no paths. A name alone, such as `Makefile`, is neither. */
function readPaths(list: string): string[] {
  const words =
    list
      .trim()
      .replace(/[.!]$/, '')
      .match(/"[^"]+"|[^\s,]+/g) ?? [];
  if (!words.every(isPathWord) && !/^"?[\w-]+"?$/.test(words.join(' '))) return [];
  return words.map((word) => word.replaceAll('"', '').replace(/^\.?\//, ''));
}

/** A line with other words stays, because it can be a request. */
export function withoutAllowLines(body: string): string {
  return body
    .replaceAll(ALLOW_LINE, (line, _to, list: string) => (readPaths(quoteCode(list)).length > 0 ? '' : line))
    .trim();
}

export const KIND_OF_COMMAND: Readonly<Record<tasks.CommandName, WorkKind>> = {
  plan: 'plan',
  go: 'change',
  reproduce: 'reproduction',
  brief: 'brief',
};

/** The part of a request that a command decides. */
export function requestOf({
  name,
  since,
}: IssueCommand): Pick<tasks.TaskRequest, 'goal' | 'asks_for' | 'since'> {
  return { ...WORK_KINDS[KIND_OF_COMMAND[name]].request, ...(name === 'reproduce' && since && { since }) };
}
