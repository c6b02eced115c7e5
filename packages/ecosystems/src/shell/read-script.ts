/** The one reader of shell scripts for plans and checks. */
import { parse, type SyntaxNode, type WordPart } from 'unbash';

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

/** Returns the scripts inside of `$(…)`, backticks and `<(…)`, also nested ones. */
export function substitutionsOf(script: string): string[] {
  const inPart = (part: WordPart): string[] => {
    if (part.type === 'DoubleQuoted') return part.parts.flatMap(inPart);
    if (part.type !== 'CommandExpansion' && part.type !== 'ProcessSubstitution') return [];
    const inner = part.text.slice(part.text.startsWith('`') ? 1 : 2, -1);
    return [inner, ...substitutionsOf(inner)];
  };
  const nodes = /[(`]/.test(script) ? parse(script).commands.flatMap((it) => [...descend(it)]) : [];
  return nodes
    .map((node) => (node.type === 'Assignment' ? node.value : node))
    .flatMap((node) => (node.type === 'Word' ? (node.parts ?? []).flatMap(inPart) : []));
}

/** Returns the statements of a script, each in one line. A script with a syntax error is one statement. */
export function commandsOf(script: string): string[] {
  const texts = splitStatements(script)?.map(({ text }) => text) ?? [script];
  return texts.map((text) => text.replaceAll(/(?:\\\n|\s)+/g, ' ').trim());
}

/**
 * Returns each command as it is written, also those in pipes, conditions and `sh -c`. The script can be a fragment, such as one line of a diff:
 * what cannot be parsed counts as one command.
 */
export function simpleCommands(script: string): string[] {
  const { commands, errors = [] } = parse(script);
  const found = commands
    .flatMap((it) => [...descend(it)])
    .flatMap((node) => {
      if (node.type !== 'Command') return [];
      const [flags, inner] = node.args;
      return inner?.type === 'Word' && /^(?:ba)?sh -\w*c$/.test(`${node.name?.text} ${flags?.text}`)
        ? simpleCommands(inner.value)
        : script.slice(node.pos, node.end);
    });
  return errors.length > 0 ? [...new Set([...found, script.trim()])] : found;
}
