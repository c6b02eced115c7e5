/** Decides what kind of change this is, which tells what proof can be expected of it. */
import { type proof as proofs } from '@whoosh/contracts';
import { namesStaticTool } from '@whoosh/ecosystems/languages';
import { type Change } from './change/change.ts';
import { mentions } from './change/changed-file.ts';
import { codeLines } from './change/code-lines.ts';
import { isConfiguration } from './change/product-files.ts';
import { assertsSomething } from './change/test-facts.ts';

/** Examples: `bug`, `Kind/Bug` and `type: regression`. */
const BUG_LABEL =
  /^(?:.*[/:] ?|\W+|[a-z]-|(?:type|kind)[ -])?(?:bugs?|bug ?fix|fix|hotfix|defect|regression|crash)\W*$/i;
/** Matches "Fix the total" and "The cart crashes", but not "Bug report form". */
const BUG_TITLE =
  /^\W*(?:fix(?:e[sd])?|bug(?: ?fix)?|hotfix|regression|repair)\b(?!-| report| track)|\bcrashes\b/i;
/** Examples: "Fix a typo" and "Fix the todo about names", but not "Fix the todo list". */
const ABOUT_TEXT =
  /\b(?:typos?|spelling|wording|grammar|comments?|docs?|documentation|docstrings?|\w+doc|links?|licen[sc]e|format\w*)\b|^fix (?:the |a )?(?:todo|fixme)s?(?:$| (?:to|about|in)\b)/i;
/** Example: "Fix the flaky test". */
const ABOUT_TESTS = /\b(?:tests?|test_\w+|specs?|flaky|coverage|CI|lint\w*|warnings?)\b/i;
/** What a title can fix that is no bug of the product. */
const CHORE = String.raw`(?:\w*lint\w*|deps(?:-dev)?|dependenc(?:y|ies)|ci|build|workflows?|release|packaging|tooling|types|typings?|type (?:hints?|annotations?|checks?)|typos?|spelling|style|formatting|imports|docs?|comments?|tests?)`;
const FILLER =
  'a|an|all|few|minor|remaining|the|some|more|new|and|in|of|for|code|failing|broken|flaky|errors?|warnings?|issues?|findings?|\\d+';
/** Matches `fix(deps): …`, `fix: lint` and "Fix the lint errors (#3)", but not "Fix the build of carts". */
const CHORE_TITLE = new RegExp(
  String.raw`^\W*fix\w*(?:\(${CHORE}\)|(?:\W+(?:${FILLER}))*\W+lint (?:errors|warnings|issues|findings)\b|(?=.*\b${CHORE}\b)(?:\W+(?:${CHORE}|${FILLER}))+\W*$)`,
  'i',
);
/** Where only configuration changes, one such word is enough. */
const ABOUT_CHORE = new RegExp(
  String.raw`\b(?:${CHORE}|bump|upgrade|lock ?file|warnings?|actions?|publish\w*)\b`,
  'i',
);
/** Each matches a label such as `Kind/Feature`, and a title such as `feat(cart): …`. With `!`, a refactoring announces other behaviour. */
const REFACTORING = /^(?:\w+[/:] ?|\W*)refactor(?:ing|ed|s)?\b(?!(?:\(.*\))?!)/i;
const FEATURE = /^(?:\w+[/:] ?|\W*)(?:feat(?:ure)?|enhancement)(?:$|[(:!\]])/i;

export type Kind = Pick<proofs.Proof, 'kind' | 'is_kind_claimed'>;

/** What the change was asked to do. */
export interface Purpose {
  readonly title: string;
  readonly labels?: readonly string[] | undefined;
  /** What a person says that it is. */
  readonly statedKind?: 'fix' | 'feature' | 'refactoring' | 'other' | undefined;
  /** Whether the change must repair tests that fail. */
  readonly isRepair?: boolean;
}

/** What the author says about the change. */
export interface Claim {
  readonly title?: string | undefined;
  readonly kind?: proofs.Proof['kind'] | undefined;
}

/**
 * The files count most: a change without code in the product is documentation or tests, unless it was meant to repair a bug. Next comes the purpose,
 * and last what the author claims. An author cannot take back that the change is a fix.
 *
 * @param claims oldest first
 */
export function kindOf(
  change: Change,
  { title, labels = [], statedKind, isRepair = false }: Purpose,
  claims: readonly Claim[],
): Kind {
  const known = (kind: proofs.Proof['kind']): Kind => ({ kind, is_kind_claimed: false });
  const isChore = change.product.length > 0 && change.product.every(({ path }) => isConfiguration(path));
  // Example: "Fix the hooks" with `.hooks/pre-commit`.
  const namesTool = (text: string) =>
    change.product.some(({ path }) => mentions(text.toLowerCase(), /^\.([a-z]+)/.exec(path)?.[1] ?? ''));
  const namesBug = (text = ''): boolean => {
    const plain = text
      .replace(/^\W*(?:WIP|Draft)\b/i, '')
      .replaceAll(/\w+/g, (word) => (namesStaticTool(word) ? 'lint' : word));
    return (
      BUG_TITLE.test(plain) &&
      !CHORE_TITLE.test(plain) &&
      !(isChore && (ABOUT_CHORE.test(plain) || namesTool(text)))
    );
  };
  const isAsked = isRepair || statedKind === 'fix' || labels.some((label) => BUG_LABEL.test(label));
  // The title of a revert quotes that of its commit.
  if (change.reverts) return known(isAsked ? 'fix' : 'other');
  const isBug = isAsked || namesBug(title);
  const isClaimedFix = claims.some((claim) => claim.kind === 'fix' || namesBug(claim.title));
  const hasCode = change.product.some(
    ({ path, before, after }) =>
      before === undefined ||
      after === undefined ||
      codeLines(path, before).join('\n') !== codeLines(path, after).join('\n'),
  );
  if (!hasCode && change.files.length > 0) {
    // A comment in the code repairs no bug of the product.
    const isExcuse = isBug && change.product.length > 0 && !ABOUT_TEXT.test(title);
    const hasOnlyExamples = change.edits
      .keys()
      .every((path) => change.product.some((file) => file.path === path));
    if (hasOnlyExamples && change.pairs.length === 0) return known(isExcuse ? 'fix' : 'documentation');
    // Tests alone repair no bug of the product.
    const isWanted = ABOUT_TESTS.test(title) || (!isBug && !isClaimedFix);
    const addsNone = change.pairs.every(({ before }) => before !== undefined);
    if (isWanted && (addsNone || assertsSomething(change))) return known('tests');
  }
  if (isBug) return known('fix');
  if (isClaimedFix) return { kind: 'fix', is_kind_claimed: true };
  const says = (pattern: RegExp) => [title, ...labels].some((text) => pattern.test(text));
  if (statedKind ?? says(REFACTORING)) return known(statedKind ?? 'refactoring');
  const kind = claims.findLast((claim) => claim.kind === 'feature' || claim.kind === 'refactoring')?.kind;
  return kind === undefined ? known(says(FEATURE) ? 'feature' : 'other') : { kind, is_kind_claimed: true };
}
