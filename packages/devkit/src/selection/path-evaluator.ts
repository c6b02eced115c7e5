/** Computes the paths that the expressions of one file build from `import.meta`, `repositoryRoot` or `inCheckout`. */
import { dirname, join, normalize } from 'node:path/posix';
import { type ESTree, Visitor } from 'rolldown/utils';

/** Stands for a part of a path that is only known at run time. */
export const UNKNOWN = '<?>';
/** Begins a value that is a place in the repository. */
const ROOT = '/<repository>';
/** An expression with more possible values counts as unknown. */
const VALUES_MAX = 32;

/** Returns paths from the root of the repository, which itself is the empty path. */
export function evaluatePaths(file: string, program: ESTree.Program): string[] {
  const values = new PathEvaluator(join(ROOT, file)).evaluateAll(program);
  // A path can stand inside a command line or the text of a script.
  const found = values.flatMap((value) => value.match(/\/<repository>[^\s"'`;]*/g) ?? []);
  return found.flatMap((path) => /^\/<repository>\/?(.*?)\/?$/.exec(normalize(path))?.[1] ?? []);
}

class PathEvaluator {
  readonly #file: string;
  /** Scopes are ignored, so a name has the values of all its declarations. */
  readonly #constants = new Map<string, ESTree.Node[]>();
  /** These nodes are parts of a longer path, or no expressions. */
  readonly #parts = new Set<ESTree.Node>();

  constructor(file: string) {
    this.#file = file;
  }

  evaluateAll(program: ESTree.Program): string[] {
    // The visitor finds an expression before its parts.
    const candidates: ESTree.Node[] = [];
    const consider = (node: ESTree.Node): void => void candidates.push(node);
    new Visitor({
      ImportSpecifier: ({ imported, local }) => void this.#parts.add(imported).add(local),
      VariableDeclarator: ({ id, init }) => {
        if (id.type === 'Identifier' && init !== null) this.#constants.getOrInsert(id.name, []).push(init);
      },
      Identifier: (node) => {
        if (node.name === 'repositoryRoot') consider(node);
      },
      MemberExpression: consider,
      CallExpression: consider,
      NewExpression: consider,
      TemplateLiteral: consider,
      BinaryExpression: consider,
    }).visit(program);
    return candidates.flatMap((node) => (this.#parts.has(node) ? [] : this.#evaluate(node, [])));
  }

  /** @param names the constants that are being evaluated. What belongs to their declarations stays a candidate */
  #evaluate(node: ESTree.Node, names: readonly string[]): readonly string[] {
    if (names.length === 0) this.#parts.add(node);
    const combine = (nodes: readonly ESTree.Node[], build: (...values: string[]) => string): string[] => {
      const choices = nodes.reduce<string[][]>(
        (lists, part) => {
          const values = this.#evaluate(part, names);
          const few = lists.length * values.length > VALUES_MAX ? [UNKNOWN] : values;
          return lists.flatMap((list) => few.map((value) => [...list, value]));
        },
        [[]],
      );
      return choices.map((values) => build(...values));
    };
    switch (node.type) {
      case 'Literal':
        return [typeof node.value === 'string' ? node.value : UNKNOWN];
      case 'TemplateLiteral':
        return combine(node.expressions, (...values) =>
          String.raw({ raw: node.quasis.map(({ value }) => value.cooked ?? value.raw) }, ...values),
        );
      case 'BinaryExpression':
        return node.operator === '+' ? combine([node.left, node.right], (a, b) => `${a}${b}`) : [UNKNOWN];
      case 'ConditionalExpression':
        return [node.consequent, node.alternate].flatMap((branch) => this.#evaluate(branch, names));
      case 'Identifier':
        return this.#valuesOfName(node.name, names);
      case 'MemberExpression':
        if (node.object.type !== 'MetaProperty' || node.property.type !== 'Identifier') return [UNKNOWN];
        return [node.property.name === 'dirname' ? dirname(this.#file) : this.#file];
      case 'NewExpression':
      case 'CallExpression': {
        const build = node.callee.type === 'Identifier' ? PATH_FUNCTIONS.get(node.callee.name) : undefined;
        return build === undefined ? [UNKNOWN] : combine(node.arguments, build);
      }
      default:
        return [UNKNOWN];
    }
  }

  #valuesOfName(name: string, names: readonly string[]): readonly string[] {
    if (name === 'repositoryRoot') return [ROOT];
    const declared = names.includes(name) ? [] : (this.#constants.get(name) ?? []);
    const values = new Set(declared.flatMap((value) => this.#evaluate(value, [...names, name])));
    return values.size === 0 ? [UNKNOWN] : [...values];
  }
}

const PATH_FUNCTIONS = new Map<string, (...values: string[]) => string>([
  ['join', join],
  ['resolve', join],
  ['dirname', (path = '') => dirname(path)],
  ['fileURLToPath', (url = '') => url],
  ['inCheckout', (path = '') => join(ROOT, path)],
  ['URL', (path = '', base) => (base === undefined ? path : join(dirname(`${base}.`), path))],
]);
