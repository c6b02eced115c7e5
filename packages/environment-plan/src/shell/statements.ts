/** Splits a script into its statements, and finds the commands that each one starts through the repository's scripts. */
import { bareCommand, findScripts, type Folder } from '@whoosh/ecosystems';
import { parse, type SyntaxNode } from 'unbash';
import { pathInRepository } from '../repository/paths.ts';

const REACHED_MAX = 500;
const SCRIPT_CHARACTERS_MAX = 100_000;
/** These commands only ask something. */
export const CONDITION = /^(?:! )?(?:\[\[?|test|grep|which|type|command -v) /;

export interface Statement {
  /** The text can stand between `&&` and `&&`. */
  readonly text: string;
  /** The words of each command in it, without assignments and redirections. */
  readonly commands: readonly (readonly string[])[];
  readonly form: 'command' | 'function' | 'compound';
  /** Whether it has a loop or a list of commands. Only `set -e` makes it stop at a failure. */
  readonly hasBlock?: boolean;
}

export interface ReachedCommand {
  readonly words: readonly string[];
  /** The command without what only launches its program. */
  readonly bare: string;
  readonly folder: string | undefined;
  /** Whether it starts a script whose commands follow. */
  readonly isFollowed: boolean;
}

/** Returns undefined for a script with a syntax error. */
export function splitStatements(script: string): Statement[] | undefined {
  const parsed = parse(script);
  if ((parsed.errors ?? []).length > 0) return undefined;
  return parsed.commands.flatMap(({ command, background }, index) => {
    const ends = [...descend(command)].flatMap((it) =>
      it.type === 'HereDoc' ? (it.closing ?? it.body).end : [],
    );
    const isChain =
      command.type === 'AndOr' && !background && ends.length === 0 && !command.operators.includes('||');
    const [guard = '', ...guarded] = isChain
      ? command.commands.map(({ pos, end }) => script.slice(pos, end))
      : [];
    // `[ -f a ] && cp a b` fails a script only as its last statement.
    if (
      CONDITION.test(guard) &&
      index < parsed.commands.length - 1 &&
      !guarded.some((it) => it.startsWith('cd '))
    )
      return splitStatements(`if ${guard}; then ${guarded.join(' && ')}; fi`) ?? [];
    return (isChain ? command.commands : [command]).map((node): Statement => {
      const source = script.slice(node.pos, Math.max(node.end, ...ends));
      const commands = [...descend(node)].flatMap((it) =>
        it.type === 'Command' && it.name
          ? [[it.name, ...it.args].map((word) => (word.type === 'Word' ? word.value : word.text))]
          : [],
      );
      const hasBlock = descend(node).some(isBlock);
      if (ends.length > 0) return { text: `{ ${source.trimEnd()}\n}`, commands, form: 'compound', hasBlock };
      const text = source.includes("'") ? source : source.replaceAll(/ +\\\n */g, ' ');
      if (background || node.type === 'AndOr')
        return { text: `{ ${text}${background ? ' &' : ';'} }`, commands, form: 'compound', hasBlock };
      return {
        text,
        commands,
        hasBlock,
        form: node.type === 'Command' ? 'command' : node.type === 'Function' ? 'function' : 'compound',
      };
    });
  });
}

/** Makes one statement of several that must share a shell. */
export function joinStatements(first: Statement, rest: readonly Statement[]): Statement {
  if (rest.length === 0) return first;
  const all = [first, ...rest];
  const text = `{ ${all.map((it) => it.text).join('; ')}; }`;
  return { text, commands: all.flatMap(({ commands }) => commands), form: 'compound', hasBlock: true };
}

function isBlock(node: SyntaxNode): boolean {
  return node.type === 'CompoundList' ? node.commands.length > 1 : /For$|^While$/.test(node.type);
}

/** Yields a node and all nodes below it, but does not enter words. */
function* descend(node: SyntaxNode): Generator<SyntaxNode> {
  yield node;
  if (node.type === 'Word') return;
  for (const child of Object.values(node).flat() as unknown[])
    if (typeof child === 'object' && child !== null && 'type' in child) yield* descend(child as SyntaxNode);
}

/** Returns the commands of a statement, and those of the scripts, targets and shell files that they start. */
export function reachCommands(
  statement: Statement,
  start: string | undefined,
  folderAt: (name: string) => Folder,
): ReachedCommand[] {
  const reached: ReachedCommand[] = [];
  const seen = new Set<string>();
  const visit = (statements: readonly Statement[], first: string | undefined): void => {
    let folder = first;
    for (const words of statements.flatMap(({ commands }) => commands)) {
      if (words[0] === 'cd') folder = pathInRepository(folder, words[1] ?? '~') ?? folder;
      const key = JSON.stringify([folder, words]);
      if (seen.has(key) || reached.length === REACHED_MAX) continue;
      seen.add(key);
      const bare = bareCommand(words.join(' '));
      const scripts =
        folder === undefined
          ? []
          : [...findScripts(bare, folderAt(folder)), ...shellScript(bare, folder, folderAt(''))];
      reached.push({ words, bare, folder, isFollowed: scripts.length > 0 });
      for (const script of scripts)
        visit(splitStatements(script.slice(0, SCRIPT_CHARACTERS_MAX)) ?? [], folder);
    }
  };
  visit([statement], start);
  return reached;
}

function shellScript(bare: string, folder: string, root: Folder): string[] {
  const inline = /^(?:ba)?sh -\w*c (.*)/s.exec(bare)?.[1];
  if (inline !== undefined) return [inline];
  const [program = ''] = bare.split(' ');
  const path = /\.(?:ba)?sh$|\/[\w-]+$/.test(program) ? pathInRepository(folder, program) : undefined;
  const text = path === undefined ? '' : root.text(path);
  return /^#!.*sh\b/.test(text) || (text !== '' && program.endsWith('sh')) ? [text] : [];
}
