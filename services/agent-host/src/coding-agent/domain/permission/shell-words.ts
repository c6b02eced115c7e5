import { type ParsedScript, type Word, type WordPart } from 'unbash';

/** The state of a shell, as far as the text of its commands shows it. */
export interface Shell {
  folder: string;
  readonly variables: Map<string, string>;
}

/** Stands for a value that is known only when the command runs. It is a harmless name of a file. */
const UNKNOWN = '_';
const BRACE_WORDS_MAX = 64;

/** The value of a word after the shell has replaced its variables and removed its quotes. */
export function expandWord({ parts, value }: Word, shell: Shell): string {
  return parts === undefined ? value : expandParts(parts, shell);
}

/** `a/{b,c}` is `a/b` and `a/c`. */
export function expandBraces(word: Word, shell: Shell): string[] {
  const words = [expandWord(word, shell)];
  if (!word.parts?.some(({ type }) => type === 'BraceExpansion')) return words;
  for (let at = 0; at < words.length && words.length < BRACE_WORDS_MAX;) {
    const [, before, list, after] = /^(.*)\{([^{}]*,[^{}]*)\}(.*)$/s.exec(words[at] ?? '') ?? [];
    if (list === undefined) at += 1;
    else words.splice(at, 1, ...list.split(',').map((one) => `${before}${one}${after}`));
  }
  return words;
}

function expandParts(parts: readonly WordPart[], shell: Shell): string {
  return parts.map((part) => expandPart(part, shell)).join('');
}

function expandPart(part: WordPart, shell: Shell): string {
  const variable = (name: string): string | undefined =>
    name === 'PWD' ? shell.folder : shell.variables.get(name);
  switch (part.type) {
    case 'DoubleQuoted':
    case 'LocaleString':
      return expandParts(part.parts, shell);
    case 'SimpleExpansion':
      return variable(part.text.slice(1)) ?? UNKNOWN;
    case 'ParameterExpansion': {
      const { operation } = part;
      const value = variable(part.parameter);
      if (operation === undefined) return value ?? UNKNOWN;
      if (operation.type === 'Default') return value ?? expandWord(operation.operand, shell);
      return value !== undefined && part.text.endsWith('%/*}') ? parentOf(value) : UNKNOWN;
    }
    case 'CommandExpansion':
      return outputOf(part.script, shell);
    case 'BraceExpansion':
    case 'ExtendedGlob':
      return part.text;
    case 'ArithmeticExpansion':
    case 'ProcessSubstitution':
      return UNKNOWN;
    default:
      return part.value;
  }
}

/** The output of the commands with which people build paths. */
function outputOf(script: ParsedScript | undefined, shell: Shell): string {
  const command = script?.commands[0]?.command;
  if (command?.type !== 'Command') return UNKNOWN;
  const last = command.args.at(-1);
  const argument = last?.type === 'Word' ? expandWord(last, shell) : UNKNOWN;
  switch (command.name?.value ?? '') {
    case 'pwd':
      return shell.folder;
    case 'dirname':
      return parentOf(argument);
    case 'mktemp':
      return `${shell.variables.get('TMPDIR') ?? '/tmp'}/${UNKNOWN}`;
    case 'echo':
    case 'realpath':
    case 'readlink':
      return argument;
    default:
      return UNKNOWN;
  }
}

function parentOf(path: string): string {
  return path.includes('/') ? path.replace(/\/[^/]*\/?$/, '') || '/' : '.';
}
