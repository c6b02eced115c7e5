/** Asks the runners of a check to name every test, and to run only chosen ones. */
import { shellWord } from '@whoosh/stdx';
import { type Command, forEachChild, parse, type SyntaxNode } from 'unbash';
import { RUNNERS } from './list.ts';
import { ownName } from './names.ts';
import { LAUNCHERS } from './other-tools.ts';
import { type Chosen, PRELOAD_FILE, preloadSource } from './preload.ts';
import { type RunnerOption, type RunnerRequest, type Variables } from './runner.ts';
import { joinWords } from './words.ts';
import { preloadTurbo, workspaceToolVariables } from './workspace-tools.ts';

/** The parts of a shell line whose commands get options. */
const ENTERED_NODES =
  /^(?:Statement|Redirected|AndOr|Pipeline|CompoundList|Subshell|BraceGroup|For|If|Elif)$/;

export interface WantedTests extends Partial<Pick<RunnerRequest, 'files' | 'hidden' | 'isRepeat'>> {
  /** The names of the tests to run. A runner that cannot choose them runs all. */
  readonly only?: readonly string[] | undefined;
}

export function runnerRequest(folder: string, wanted: WantedTests): RunnerRequest {
  const { only = [], files = [], hidden = [], isRepeat = false } = wanted;
  return { folder, only, titles: only.map(ownName), files, hidden, isRepeat };
}

/** Returns the files that the folder of a request needs, by their names. */
export function runnerFiles(request: RunnerRequest): Record<string, string> {
  return {
    ...Object.fromEntries(RUNNERS.flatMap(({ files }) => Object.entries(files?.(request) ?? {}))),
    [PRELOAD_FILE]: preloadSource([...RUNNERS.flatMap(({ preload }) => preload ?? []), preloadTurbo]),
  };
}

/** Returns the variables that change. */
export function runnerVariables(present: Variables, request: RunnerRequest): Variables {
  return RUNNERS.reduce(
    (changed, { variables }) => Object.assign(changed, variables?.(request, { ...present, ...changed })),
    { ...preloadVariables(request, present), ...workspaceToolVariables(request, present) },
  );
}

function preloadVariables({ folder, only, titles, files }: RunnerRequest, present: Variables): Variables {
  const chosen: Chosen = { titles, parts: only.flatMap((name) => name.split(' › ')) };
  // A runner can start in any folder, and can get a compiled copy of a file.
  const names = files.map((path) => path.replace(/^.*\//, '').replace(/\.\w+$/, '.'));
  return {
    NODE_OPTIONS: joinWords(present['NODE_OPTIONS'], `--require "${folder}/${PRELOAD_FILE}"`),
    WHOOSH_RUNNER: JSON.stringify(chosen),
    ...(names.length > 0 &&
      names.every((name) => /^\w/.test(name)) && { WHOOSH_RUNNER_FILES: names.join('/') }),
  };
}

/** Adds options to each command of a shell line that starts a runner. A line with a syntax error stays as it is. */
export function withRunnerOptions(line: string, request: RunnerRequest): string {
  const script = parse(line);
  if ((script.errors ?? []).length > 0) return line;
  const options = RUNNERS.flatMap((runner) => runner.options?.(request) ?? []);
  // The last command changes first, so that the earlier positions stay valid.
  return script.commands
    .flatMap(simpleCommands)
    .reduceRight(
      (text, command) => inInnerShell(text, command, request) ?? withOptions(text, command, options),
      line,
    );
}

/** Adds the options inside of `bash -c '…'`. Returns undefined for any other command. */
function inInnerShell(line: string, { name, args }: Command, request: RunnerRequest): string | undefined {
  const [flags, script] = args;
  const isShell = /^(?:ba)?sh -e?c$/.test(`${name?.text} ${flags?.text}`);
  if (!isShell || script?.type !== 'Word' || script.text !== shellWord(script.value)) return undefined;
  const inner = shellWord(withRunnerOptions(script.value, request));
  return line.slice(0, script.pos) + inner + line.slice(script.end);
}

function simpleCommands(node: SyntaxNode): Command[] {
  if (node.type === 'Command') return [node];
  const found: Command[] = [];
  if (ENTERED_NODES.test(node.type)) forEachChild(node, (child) => found.push(...simpleCommands(child)));
  return found;
}

function withOptions(line: string, { name, args }: Command, options: readonly RunnerOption[]): string {
  if (name === undefined) return line;
  const { end } = args.at(-1) ?? name;
  const start = name.pos + (LAUNCHERS.exec(line.slice(name.pos, end))?.[0].length ?? 0);
  const word = [name, ...args].find(({ pos }) => pos === start);
  if (word === undefined) return line;
  const program = programName(line.slice(word.pos, word.end));
  const original = program + line.slice(word.end, end);
  let text = original;
  for (const { command, unless, first, last } of options) {
    const matched = command.exec(original)?.[0];
    if (matched === undefined || unless?.test(original) || /^\S/.test(original.slice(matched.length)))
      continue;
    text = joinWords(matched, first, text.slice(matched.length).trimStart(), last);
  }
  return line.slice(0, word.end) + text.slice(program.length) + line.slice(end);
}

/** The last name in the word counts: `"$HOME/bin/mvn"`, `${MVN:-mvn}` and `"$(test -x mvnw && echo ./mvnw || echo mvn)"` all give `mvn`. */
function programName(word: string): string {
  return word.match(/\w[\w.-]*/g)?.at(-1) ?? word;
}
