/**
 * Keeps the paths in a module correct when it is bundled. The compiled code mirrors the repository, so `import.meta` gets the place of
 * the source file in that mirror, and the path of a program ends in `.js`.
 */
import { dirname, join } from 'node:path/posix';
import { type ESTree, parseSync, Visitor } from 'rolldown/utils';

/** Each chunk defines these functions. They turn a path in the repository into the URL and the path in the package. */
export const PACKAGE_URL = '__packageUrl';
export const PACKAGE_PATH = '__packagePath';

/** Like the two above, for a path in the checkout. */
export const CHECKOUT_URL = '__checkoutUrl';
export const CHECKOUT_PATH = '__checkoutPath';

/** A package has copies of the files that the code reads. A build for a checkout has only the programs. */
export type Target = 'package' | 'checkout';

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export interface OwnPaths {
  readonly edits: readonly Edit[];
  /** The TypeScript files that the module starts as a process or a worker. */
  readonly programs: readonly string[];
  /** The other files and folders of the repository that the module names. */
  readonly files: readonly string[];
}

/** Returns the files and folders of the repository that match a pattern. */
export type FindFiles = (pattern: string) => readonly string[];

type Part = ESTree.Argument;

/** All paths are relative to the repository. Throws for the path of a program that cannot be followed. */
export function findOwnPaths(
  file: string,
  code: string,
  find: FindFiles,
  target: Target = 'package',
): OwnPaths {
  const edits: Edit[] = [];
  const programs: string[] = [];
  const files: string[] = [];
  const handled = new Set<unknown>();
  const isSource = ({ source }: { readonly source: unknown }) => void handled.add(source);

  const basesOfPrograms = new Set<unknown>();

  const addPath = (base: string, parts: readonly Part[], baseNode: Part | undefined): void => {
    const last = parts.at(-1);
    if (last === undefined) return;
    if (last.type === 'ConditionalExpression') {
      // Libraries choose the ending themselves, because they are also compiled without this step.
      return addPath(base, [...parts.slice(0, -1), last.consequent], baseNode);
    }
    const pattern = join(base, ...parts.map(patternOf));
    if (!pattern.endsWith('.ts')) return void (pattern.includes('*') || files.push(...find(pattern)));
    const found = find(pattern);
    if (found.length === 0) throw new Error(`${file} names the program ${pattern}, which does not exist.`);
    handled.add(last);
    // In a checkout, `repositoryRoot` stays the folder of the sources.
    if (target === 'checkout' && metaName(baseNode) === undefined) return;
    programs.push(...found);
    basesOfPrograms.add(baseNode);
    edits.push({ start: last.end - "ts'".length, end: last.end - 1, text: 'js' });
  };

  const rejectUnfollowed = (node: Part): void => {
    const text = patternOf(node);
    if (handled.has(node) || !/^[\w./*-]*[\w-]\.ts$/.test(text)) return;
    if (!text.endsWith('main.ts') && find(text).length + find(join(dirname(file), text)).length === 0) return;
    throw new Error(
      `${file} names the program ${text} in a way that the compiler cannot follow. ` +
        'Write new URL(PATH, import.meta.url) or join(repositoryRoot, PATH).',
    );
  };

  new Visitor({
    ImportDeclaration: isSource,
    ImportExpression: isSource,
    ExportAllDeclaration: isSource,
    ExportNamedDeclaration: isSource,
    TSImportType: isSource,
    NewExpression({ arguments: [path, base] }) {
      if (path !== undefined && metaName(base) === 'url') addPath(dirname(file), [path], base);
    },
    CallExpression({ callee, arguments: [base, ...parts] }) {
      if (callee.type !== 'Identifier' || !['join', 'resolve'].includes(callee.name)) return;
      if (metaName(base) === 'dirname') addPath(dirname(file), parts, base);
      if (base?.type === 'Identifier' && base.name === 'repositoryRoot') addPath('.', parts, base);
    },
    MemberExpression(node) {
      const name = metaName(node);
      if (name === undefined) return;
      const text = metaValue(name, file, basesOfPrograms.has(node) ? 'package' : target);
      edits.push({ start: node.start, end: node.end, text });
    },
    Literal: rejectUnfollowed,
    TemplateLiteral: rejectUnfollowed,
  }).visit(parseSync(file, code).program);
  return { edits, programs, files };
}

export function compiledName(file: string): string {
  return file.replace(/\.ts$/, '.js');
}

/** Returns `url` for `import.meta.url`. */
function metaName(node: Part | undefined): string | undefined {
  if (node?.type !== 'MemberExpression' || node.object.type !== 'MetaProperty') return undefined;
  return node.object.meta.name === 'import' && node.property.type === 'Identifier'
    ? node.property.name
    : undefined;
}

function metaValue(name: string, file: string, target: Target): string {
  const [url, path, own] =
    target === 'package'
      ? [PACKAGE_URL, PACKAGE_PATH, compiledName(file)]
      : [CHECKOUT_URL, CHECKOUT_PATH, file];
  if (name === 'url') return `${url}(${JSON.stringify(own)})`;
  if (name === 'filename') return `${path}(${JSON.stringify(own)})`;
  if (name === 'dirname') return `${path}(${JSON.stringify(dirname(file))})`;
  throw new Error(`${file} uses import.meta.${name}, which has another meaning in a bundle.`);
}

/** A value that is only known at run time becomes `*`. */
function patternOf(node: Part): string {
  if (node.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked).join('*');
  return node.type === 'Literal' && typeof node.value === 'string' ? node.value : '*';
}
