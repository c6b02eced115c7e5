/** What common programs do with their arguments. Any other program is taken to read the paths among them. */
import { INTERPRETER, takesText } from '@whoosh/ecosystems';
import { type Access } from './places.ts';

/** `text` is no path, whatever it looks like. `script` is shell code, `code` is in another language. */
export type Role = Exclude<Access, 'run'> | 'text' | 'script' | 'code';

const names = (text: string): ReadonlySet<string> => new Set(text.split(' '));

export const SHELLS = names('sh bash dash zsh ksh');
const WRAPPERS = names('env sudo timeout nice nohup setsid stdbuf time command builtin exec xargs');
export const PRINTERS = names('echo printf');
const TEXT_ONLY = names('echo printf tr basename dirname expr seq');
const WRITERS = names('rm rmdir mv mkdir touch tee chmod chown truncate unlink shred');
const COPIERS = names('cp ln install rsync');
const WITH_PATTERN = names('grep egrep fgrep rg sed awk gawk jq');
const TEXT_OPTIONS = names(
  '--message --grep --regexp --title --body --testNamePattern --test-name-pattern --filter --base --delimiter -name -iname -path -regex',
);
/** A program and one of its options. */
const OWN_TEXT_OPTIONS = /^(?:git -(?:[a-z]*m|S|G)|cut -d|sort -t|curl (?:-[Hw]|--header))$/;
const OUTPUT_OPTIONS = names('-o --output --target --target-directory of');
const LOCAL_HOST = /^(?:localhost|.+\.localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1\])$/i;

/** Where the command begins that this one starts, such as `npm` in `timeout 60 npm test`. Otherwise -1. */
export function innerCommandAt(program: string, args: readonly string[]): number {
  if (program === 'find') {
    const at = args.findIndex((arg) => /^-exec(?:dir)?$/.test(arg));
    return at === -1 ? -1 : at + 1;
  }
  if (!WRAPPERS.has(program)) return -1;
  return args.findIndex(
    (arg, index) => !/^(?:-|\d|\w+=|\{\}$)/.test(arg) && !/^-[usIC]$/.test(args[index - 1] ?? ''),
  );
}

/** Gives each argument its role. An option with a value, such as `--file=a` or `-I/usr/include`, becomes this value. */
export function readArguments(program: string, args: readonly string[]): (readonly [Role, string])[] {
  if (program === 'eval') return [['script', args.join(' ')]];
  if (TEXT_ONLY.has(program)) return [];
  const patternAt = WITH_PATTERN.has(program) ? findPattern(program, args) : -1;
  const writesAll =
    WRITERS.has(program) ||
    (program === 'sed' && args.some((arg) => /^(?:-[a-zA-Z]*i|--in-place)/.test(arg))) ||
    (program === 'find' && args.includes('-delete'));
  return args.map((arg, index) => {
    if (index === patternAt) return ['text', arg];
    const joined = /^(-{0,2}[\w.-]+)=(.*)$/s.exec(arg) ?? /^(-[A-Za-z])([/~.].*)$/s.exec(arg);
    const [option = '', value = arg] = joined?.slice(1) ?? [args[index - 1]];
    if (joined === null && arg.startsWith('-')) return ['text', arg];
    const isTarget = COPIERS.has(program) && (index === args.length - 1 || option === '-t');
    return [roleAfter(program, option) ?? (writesAll || isTarget ? 'write' : 'read'), value];
  });
}

function roleAfter(program: string, option: string): Role | undefined {
  if (SHELLS.has(program) && /^-[a-z]*c$/.test(option)) return 'script';
  if (INTERPRETER.test(program) && /^(?:-[cep]|--eval|--print)$/.test(option)) return 'code';
  if (WITH_PATTERN.has(program))
    return /^(?:-e|--regexp|--expression)$/.test(option) || isAwkValue(program, option) ? 'text' : undefined;
  if (TEXT_OPTIONS.has(option) || takesText(program, option) || OWN_TEXT_OPTIONS.test(`${program} ${option}`))
    return 'text';
  return OUTPUT_OPTIONS.has(option) ? 'write' : undefined;
}

function isAwkValue(program: string, option: string): boolean {
  return program.endsWith('awk') && /^-[Fv]$/.test(option);
}

/** The pattern is the first argument that is no option, unless an option gives it. */
function findPattern(program: string, args: readonly string[]): number {
  if (args.some((arg) => /^(?:-[ef]|--(?:regexp|expression|file|files)(?:=.*)?)$/.test(arg))) return -1;
  return args.findIndex((arg, index) => {
    const before = args[index - 1] ?? '';
    const isValue =
      /^(?:-[ABCmgt]|--glob|--type|--include|--exclude)$/.test(before) || isAwkValue(program, before);
    return !arg.startsWith('-') && !isValue;
  });
}

/** Package managers may connect to other hosts. Programs that send or fetch anything may not. */
export function networkProblem(program: string, args: readonly string[]): string | undefined {
  const action = args.find((arg, index) => !arg.startsWith('-') && !/^-[cC]$/.test(args[index - 1] ?? ''));
  if (program === 'git' && action === 'push') return 'only WHOOSH pushes, after the turn has ended';
  if (/^(?:ssh|scp|sftp)$/.test(program)) return `${program} connects to another host`;
  const isTransfer =
    program === 'git'
      ? /^(?:clone|fetch|pull|ls-remote)$/.test(action ?? '')
      : /^(?:curl|wget)$/.test(program);
  if (!isTransfer) return undefined;
  const host = args
    .filter((_, index) => !/^(?:-[dHe]|--data.*|--json|--header)$/.test(args[index - 1] ?? ''))
    .map(
      (arg) => /^(?:(?:--url=)?[a-z][a-z0-9+.-]*:\/\/(?:[^/@]*@)?|git@)(\[[^\]]*\]|[^/:?#]+)/i.exec(arg)?.[1],
    )
    .find((one) => one !== undefined && !LOCAL_HOST.test(one));
  return host === undefined ? undefined : `${host} is another host`;
}
