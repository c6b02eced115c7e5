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
  /^(?:docs?|examples?|bench\w*|profil(?:er|ing))\/|(?:^|\/)(?:dist|vendor|third_party|_*generated_*)\/|[._](?:min|pb2?|gen|generated)\.\w+$/;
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

/** Matches the tokens of `const unit = text[1]` and `unit := text[1]`. */
const ASSIGNMENT = /^(?:(?:const|let|var|val) )?(\w+) (?:: )?= (?:& )?(.+)/;
const MAKES_ERROR = /\b(?:throw|raise|errors\.New|\w*Errorf?)\b/;
const SENTENCE = /"[^"]*[a-z] [a-z]+ [a-z][^"]*"/g;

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
  readonly #values = new Map<string, string>();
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
    for (const { tokens } of added) {
      const [, name, value] = ASSIGNMENT.exec(tokens.join(' ')) ?? [];
      // A variable that is assigned twice has no single value.
      if (name && value) this.#values.set(name, this.#values.has(name) ? name : value);
    }
    this.#added = new Set(added.map((line) => this.#key(line)));
    this.#removed = new Set(hunks.flatMap(({ removed }) => removed.map((line) => this.#key(line))));
  }

  /** Whether a hunk does more than to format, move, rename or extract code. */
  changesBehaviour(hunk: Hunk): boolean {
    const [added, removed] = [activeLines(hunk.added), activeLines(hunk.removed)];
    if (tokensIn(hunk.added) === tokensIn(hunk.removed)) return regroups(hunk);
    if (rewordsError(hunk) || this.#usesVariable(hunk)) return false;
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

  /** Whether it only uses a new variable in place of that variable's value. */
  #usesVariable({ added, removed }: Hunk): boolean {
    const old = tokensIn(removed);
    const isExtracted = (name: string): boolean => old.includes(this.#values.get(name) ?? '\n');
    const uses = added.filter(({ tokens }) => !isExtracted(ASSIGNMENT.exec(tokens.join(' '))?.[1] ?? ''));
    // A name before a colon is a key, and one after a dot is a member.
    const inlined = tokensIn(uses).replaceAll(/(?<!\. )\b\w+\b(?! : )/g, (word) =>
      isExtracted(word) ? (this.#values.get(word) ?? word) : word,
    );
    return inlined === old;
  }

  #key({ tokens }: SourceLine): string {
    return tokens.map((token) => (this.#renamed.has(token) ? '_' : token)).join(' ');
  }
}

function tokensIn(lines: readonly SourceLine[]): string {
  return lines.flatMap(({ tokens, role }) => (role === 'code' ? tokens : [])).join(' ');
}

/** Whether only the words of an error message differ. Its placeholders stay the same. */
function rewordsError({ added, removed }: Hunk): boolean {
  const withoutWords = (lines: readonly SourceLine[]): string =>
    tokensIn(lines).replaceAll(SENTENCE, (text) => String(text.match(/\{[^}]*\}|[%$]\w+/g)));
  return added.every(({ shape }) => MAKES_ERROR.test(shape)) && withoutWords(added) === withoutWords(removed);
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
