/** What is never named: files that are no code of the product, formatting, and code that has only moved or got other names. */
import { isPackageFolder, listsDependencies } from '@whoosh/ecosystems';
import { CONFIGURATION, PRESENTATION } from '../../proof/domain/cause.ts';
import { type ChangedFile } from '../../proof/domain/change/changed-file.ts';
import { roleOf } from '../../proof/domain/change/file-roles.ts';
import { type FileDiff, type Hunk } from './hunks.ts';
import { activeLines, type SourceLine, wordsOf } from './source.ts';

/** Examples: `prices.json`, `page.html`, `cart.d.ts` and `vite.config.js`. */
const NO_CODE =
  /\.(?:json[c5l]?|ya?ml|toml|ini|cfg|conf|properties|xml|[ct]sv|txt|lock|html?|d\.[cm]?ts|pyi|map|(?:config|stories)\.\w+)$/i;
/** Examples: `dist/cart.js`, `examples/cart.py` and `cart.pb.go`. */
const NO_PRODUCT =
  /^(?:docs?|examples?|bench\w*)\/|(?:^|\/)(?:dist|vendor|third_party|_*generated_*)\/|[._](?:min|pb2?|gen|generated)\.\w+$/;
const GENERATED = /^\W.*(?:@generated|\bauto-?generated|\bgenerated (?:by|from|with|file)\b|do not edit)/im;
const HEADER_CHARACTERS = 500;
/** Only a program writes longer lines. */
const LINE_CHARACTERS_MAX = 2_000;
/** A function or branch has moved when this share of its lines has. */
const MOVED_SHARE_MIN = 0.75;

/** The first group has the names. Examples: `const total`, `self.total, rest =` and `def add(total`. */
const DECLARATIONS = [
  /\b(?:const|let|var|val|class|for) (?:mut )?([\w, {[(]+)/,
  /^(?!return\b)([\w#$@.,<>[\] *]+?)(?:: [^=]+)? ?:?=(?![=>])/,
  /^(?:\w+ )*(?:def|func|fn|function|public|private|protected|static)\b([^={]*)/,
];

const KEYWORDS = new Set([
  'const',
  'let',
  'var',
  'mut',
  'for',
  'in',
  'of',
  'if',
  'self',
  'this',
  'export',
  'err',
  '_',
]);

export function isProductCode({ path, before, after, isOpaque }: ChangedFile): boolean {
  const text = after ?? before ?? '';
  if (
    isOpaque ||
    roleOf(path) === 'build' ||
    listsDependencies(path) ||
    path.split('/').some(isPackageFolder)
  )
    return false;
  if ([PRESENTATION, CONFIGURATION, NO_CODE, NO_PRODUCT].some((pattern) => pattern.test(path))) return false;
  if (!/\.\w+$/.test(path) && !text.startsWith('#!')) return false;
  const isWritten = `${before}\n${after}`.split('\n').every(({ length }) => length <= LINE_CHARACTERS_MAX);
  return isWritten && !GENERATED.test(text.slice(0, HEADER_CHARACTERS));
}

/** The names that a hunk brings into its file or takes out of it. */
export function declaredBy({ added, removed, names }: Hunk): Set<string> {
  return declaredIn([...added, ...removed]).intersection(names);
}

export function declaredIn(lines: readonly SourceLine[]): Set<string> {
  const found = lines.flatMap(({ shape }) =>
    DECLARATIONS.flatMap((pattern) => pattern.exec(shape)?.[1]?.match(/\w+/g) ?? []),
  );
  return new Set(found).difference(KEYWORDS);
}

export class Moves {
  /** A renamed variable or function has one of these names on each side. */
  readonly #renamed: ReadonlySet<string>;
  readonly #newFunctions: ReadonlySet<string>;
  readonly #added: ReadonlySet<string>;
  readonly #removed: ReadonlySet<string>;

  constructor(files: readonly FileDiff[]) {
    const hunks = files.flatMap((file) => file.hunks);
    this.#newFunctions = new Set(
      files.flatMap(({ after, standing }) =>
        after.blocks.flatMap(({ name, first }) =>
          standing.some(({ index }) => index === first) ? (name ?? []) : [],
        ),
      ),
    );
    this.#renamed = this.#newFunctions.union(new Set(hunks.flatMap((hunk) => [...declaredBy(hunk)])));
    const added = [...hunks.flatMap((hunk) => hunk.added), ...files.flatMap(({ standing }) => standing)];
    this.#added = new Set(added.map((line) => this.#key(line)));
    this.#removed = new Set(hunks.flatMap(({ removed }) => removed.map((line) => this.#key(line))));
  }

  /** Whether a hunk does more than to format, move, rename or extract code. */
  changesBehaviour(hunk: Hunk): boolean {
    const [added, removed] = [activeLines(hunk.added), activeLines(hunk.removed)];
    if (tokensIn(hunk.added) === tokensIn(hunk.removed)) return regroups(hunk);
    const isCall = (line: SourceLine) =>
      removed.length > 0 && !wordsOf([line]).isDisjointFrom(this.#newFunctions);
    return (
      removed.some((line) => !this.#added.has(this.#key(line))) ||
      added.some((line) => !this.#removed.has(this.#key(line)) && !isCall(line))
    );
  }

  hasMoved(lines: readonly SourceLine[]): boolean {
    return (
      lines.filter((line) => this.#removed.has(this.#key(line))).length >= MOVED_SHARE_MIN * lines.length
    );
  }

  #key({ tokens }: SourceLine): string {
    return tokens.map((token) => (this.#renamed.has(token) ? '_' : token)).join(' ');
  }
}

function tokensIn(lines: readonly SourceLine[]): string {
  return lines.flatMap(({ tokens, role }) => (role === 'code' ? tokens : [])).join(' ');
}

/** The same tokens can mean something else: in `(a + b) * c`, and at another indentation in a language without braces. */
function regroups({ added, removed, file }: Hunk): boolean {
  const [now, old] = [added[0], removed[0]];
  if (added.length !== 1 || removed.length !== 1 || now?.role !== 'code' || old === undefined) return false;
  if (file.after.syntax.isIndented && now.code.search(/\S/) !== old.code.search(/\S/)) return true;
  const groupsOf = ({ shape }: SourceLine) =>
    String(shape.replaceAll(' ', '').match(/\([^()]*(?:[+-]|\|\|)[^()]*\)/g));
  return groupsOf(now) !== groupsOf(old);
}
