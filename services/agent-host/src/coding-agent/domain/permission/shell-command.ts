import { INTERPRETER } from '@whoosh/ecosystems';
import { type Command, forEachChild, parse, type Redirection, type SyntaxNode, type Word } from 'unbash';
import {
  absolute,
  type Access,
  expandHome,
  globProblem,
  pathProblem,
  realPath,
  type Scope,
} from './places.ts';
import { innerCommandAt, networkProblem, PRINTERS, readArguments, SHELLS } from './programs.ts';
import { isReader, ONLY_READING } from './readers.ts';
import { expandBraces, expandWord, type Shell } from './shell-words.ts';

const SHELLS_NESTED_MAX = 8;

/** The files that a patch in the format of Codex and opencode changes. */
export function patchedFiles(text: string): string[] {
  if (!text.trimStart().startsWith('*** Begin Patch')) return [];
  const headers = text.matchAll(/^\s*\*\*\* (?:(?:Add|Update|Delete) File|Move to): (.+)$/gm);
  return [...headers].map(([, path = '']) => path.trim());
}

/** Returns why the agent may not run this command in this folder. It judges the text: what a script or a test does when it runs is unknown. */
export function commandProblem(command: string, folder: string, scope: Scope): string | undefined {
  const variables = new Map(Object.entries(scope.variables));
  const reader = new CommandReader(scope, { folder: realPath(folder, scope.disk), variables });
  reader.readScript(command);
  return reader.problem;
}

/** Agents wrap their commands in such a call. Its script is judged like a command. */
function isShellCall(program: string, args: readonly string[]): boolean {
  return SHELLS.has(program) && args.length === 2 && /^-l?c$/.test(args[0] ?? '');
}

/** Follows `cd` and variables through a command, and keeps the first problem. */
class CommandReader {
  problem: string | undefined;
  readonly #scope: Scope;
  #shell: Shell;
  #depth = 0;
  /** The program at the end of the present pipeline, if it runs its input or takes arguments from it. */
  #consumer: string | undefined;

  constructor(scope: Scope, shell: Shell) {
    this.#scope = scope;
    this.#shell = shell;
  }

  readScript(text: string): void {
    this.#depth += 1;
    if (this.#depth > SHELLS_NESTED_MAX) this.problem ??= 'the command has too many nested shells';
    else this.#visit(parse(text));
    this.#depth -= 1;
  }

  #visit(node: SyntaxNode): void {
    if (this.problem !== undefined) return;
    // A variable can name a program that git or ripgrep starts.
    if (this.#scope.onlyReads && node.type === 'Assignment') this.problem = ONLY_READING;
    const children = (): void => forEachChild(node, (child) => this.#visit(child));
    if (node.type === 'Script' && node.errors?.[0] !== undefined) {
      this.problem = `the command is not valid Bash: ${node.errors[0].message}`;
    } else if (node.type === 'Subshell' || node.type === 'CommandExpansion') this.#inSubshell(children);
    else if (node.type === 'Pipeline') {
      const outer = this.#consumer;
      const last = node.commands.at(-1);
      this.#consumer = last?.type === 'Command' && node.commands.length > 1 ? last.name?.value : outer;
      children();
      this.#consumer = outer;
    } else if (node.type === 'For') {
      const values = (node.wordlist ?? []).flatMap((word) => expandBraces(word, this.#shell));
      for (const value of values) this.#checkArgument(value, 'read');
      this.#shell.variables.set(node.name.value, values[0] ?? '.');
      children();
    } else {
      children();
      if (node.type === 'Command') this.#readCommand(node);
      else if (node.type === 'Redirect' && node.target !== undefined) {
        this.#checkPath(this.#expand(node.target), node.operator.startsWith('<') ? 'read' : 'write');
      } else if (node.type === 'Assignment' && node.value.type === 'Word') {
        const value = expandHome(this.#expand(node.value), this.#scope);
        this.#shell.variables.set(node.name, value);
        // A folder in the PATH matters only when a program in it is started.
        if (node.name !== 'PATH')
          for (const one of value.split(/:(?!\/\/)/)) this.#checkArgument(one, 'read');
      }
    }
  }

  #inSubshell(read: () => void): void {
    const outer = this.#shell;
    this.#shell = { folder: outer.folder, variables: new Map(outer.variables) };
    read();
    this.#shell = outer;
  }

  #expand(word: Word): string {
    return expandWord(word, this.#shell);
  }

  #readCommand({ name, args, redirects }: Command): void {
    const words = [name, ...args].flatMap((word) =>
      word?.type === 'Word' ? expandBraces(word, this.#shell) : [],
    );
    this.#readWords(words, redirects.map((redirect) => this.#inputOf(redirect)).join(''));
  }

  #inputOf(redirect: Redirection): string {
    if (redirect.type === 'HereDoc') return redirect.body.text;
    return redirect.type === 'HereString' && redirect.target !== undefined
      ? this.#expand(redirect.target)
      : '';
  }

  #readWords([name = '', ...all]: readonly string[], input: string): void {
    const program = name.split('/').at(-1) ?? '';
    if (this.#scope.onlyReads && !isShellCall(program, all) && !isReader(name, all))
      this.problem ??= ONLY_READING;
    if (name.includes('/')) this.#checkPath(name, 'run');
    if (program === 'cd' || program === 'pushd') return this.#changeFolder(all);
    const innerAt = innerCommandAt(program, all);
    const args = innerAt === -1 ? all : all.slice(0, innerAt);
    this.problem ??= networkProblem(program, args);
    for (const [role, value] of readArguments(program, args)) {
      if (role === 'script') this.#inSubshell(() => this.readScript(value));
      else if (role === 'code') this.#readCode(value);
      else if (role !== 'text') this.#checkArgument(value, role);
    }
    if (innerAt !== -1) return this.#readWords(all.slice(innerAt), input);
    if (program === 'apply_patch') {
      for (const path of [input, ...args].flatMap(patchedFiles)) this.#checkPath(path, 'write');
    } else if (PRINTERS.has(program)) this.#readInput(this.#consumer, args.join(' '));
    else this.#readInput(program === 'cat' ? this.#consumer : program, input);
  }

  /** The input of most programs is text, such as the content of a file. */
  #readInput(program: string | undefined, input: string): void {
    if (program === undefined || input === '') return;
    if (SHELLS.has(program)) this.#inSubshell(() => this.readScript(input));
    else if (INTERPRETER.test(program)) this.#readCode(input);
    else if (program === 'xargs') for (const word of input.split(/\s+/)) this.#checkArgument(word, 'read');
  }

  /** Code has many strings that look like paths, such as routes and imports. So a string counts only when it leads to something on the disk. */
  #readCode(code: string): void {
    const { disk } = this.#scope;
    for (const [, , text = ''] of code.matchAll(/(["'`])((?:~|\.\.)?\/[^\s"'`]+)\1/g)) {
      const path = absolute(this.#shell.folder, expandHome(text, this.#scope));
      const isNewFile = /^\/[^/]+\//.test(text) && disk.exists(text.replace(/[^/]*$/, ''));
      if (/\w/.test(text) && (isNewFile || disk.exists(path))) this.#checkPath(text, 'read');
    }
  }

  #changeFolder(args: readonly string[]): void {
    const { folder, variables } = this.#shell;
    const target = args.find((arg) => !/^-./.test(arg)) ?? '~';
    const path = target === '-' ? (variables.get('OLDPWD') ?? folder) : expandHome(target, this.#scope);
    this.#checkPath(path, 'read');
    variables.set('OLDPWD', folder);
    this.#shell.folder = realPath(absolute(folder, path), this.#scope.disk);
  }

  /** An argument such as `/api/v1` or `/tmp is full` is no path, unless the program creates it. */
  #checkArgument(argument: string, access: Access): void {
    const { disk } = this.#scope;
    const path = expandHome(argument.replace(/^(?:@|file:(?:\/\/)?)/, ''), this.#scope);
    if (access === 'read' && path.startsWith('/')) {
      const top = /^\/+[^/]*/.exec(path)?.[0] ?? '/';
      const hasTop = disk.exists(top) || (/[*?[]/.test(top) && disk.glob(top).length > 0);
      if (!hasTop || (/\s/.test(path) && !disk.exists(path.replace(/(?<=\s.*)\/[^/]*$/s, '')))) return;
    }
    this.#checkPath(path, access);
  }

  #checkPath(path: string, access: Access): void {
    if (this.#scope.onlyReads && access === 'write' && !/^(?:\/dev\/null|\d)$/.test(path))
      this.problem ??= ONLY_READING;
    const whole = absolute(this.#shell.folder, expandHome(path, this.#scope));
    this.problem ??= (access === 'run' ? pathProblem : globProblem)(whole, access, this.#scope);
  }
}
