/** Splits a script into its statements, and finds the commands that each one starts through the repository's scripts. */
import { bareCommand, findScripts, type Folder } from '@whoosh/ecosystems';
import { parse, type SyntaxNode } from 'unbash';
import { pathInRepository } from './paths.ts';

const REACHED_MAX = 500;
const SCRIPT_CHARACTERS_MAX = 100_000;

export interface Statement {
  /** The text can stand between `&&` and `&&`. */
  readonly text: string;
  /** The words of each command in it, without assignments and redirections. */
  readonly commands: readonly (readonly string[])[];
  readonly form: 'command' | 'function' | 'compound';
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
  return parsed.commands.flatMap(({ command, background }) => {
    const ends = [...descend(command)].flatMap((it) =>
      it.type === 'HereDoc' ? (it.closing ?? it.body).end : [],
    );
    const isChain =
      command.type === 'AndOr' && !background && ends.length === 0 && !command.operators.includes('||');
    return (isChain ? command.commands : [command]).map((node): Statement => {
      const source = script.slice(node.pos, Math.max(node.end, ...ends));
      const commands = [...descend(node)].flatMap((it) =>
        it.type === 'Command' && it.name
          ? [[it.name, ...it.args].map((word) => (word.type === 'Word' ? word.value : word.text))]
          : [],
      );
      if (ends.length > 0) return { text: `{ ${source.trimEnd()}\n}`, commands, form: 'compound' };
      const text = source.includes("'") ? source : source.replaceAll(/ +\\\n */g, ' ');
      if (background || node.type === 'AndOr')
        return { text: `{ ${text}${background ? ' &' : ';'} }`, commands, form: 'compound' };
      return {
        text,
        commands,
        form: node.type === 'Command' ? 'command' : node.type === 'Function' ? 'function' : 'compound',
      };
    });
  });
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
