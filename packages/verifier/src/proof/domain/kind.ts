/** Decides what kind of change this is, which tells what proof can be expected of it. */
import { type proof as proofs } from '@whoosh/contracts';
import { type Change } from './change/change.ts';
import { codeLines } from './change/code-lines.ts';
import { assertsSomething } from './change/test-facts.ts';

/** Examples: `bug`, `Kind/Bug` and `type: regression`. */
const BUG_LABEL =
  /^(?:.*[/:] ?|\W+|[a-z]-|(?:type|kind)[ -])?(?:bugs?|bug ?fix|fix|hotfix|defect|regression|crash)\W*$/i;
/** Matches "Fix the total" and "The cart crashes", but not "Bug report form". */
const BUG_TITLE =
  /^\W*(?:fix(?:e[sd])?|bug(?: ?fix)?|hotfix|regression|repair)\b(?!-| report| track)|\bcrashes\b/i;
/** Example: "Fix a typo". */
const ABOUT_TEXT =
  /\b(?:typos?|spelling|wording|grammar|comments?|docs?|documentation|docstrings?|\w+doc|links?|licen[sc]e|format\w*)\b/i;
/** Example: "Fix the flaky test". */
const ABOUT_TESTS = /\b(?:tests?|specs?|flaky|coverage|CI)\b/i;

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
  { title, labels = [], isRepair = false }: Purpose,
  claims: readonly Claim[],
): Kind {
  const known = (kind: proofs.Proof['kind']): Kind => ({ kind, is_kind_claimed: false });
  const isBug = isRepair || labels.some((label) => BUG_LABEL.test(label)) || BUG_TITLE.test(title);
  const isClaimedFix = claims.some((claim) => claim.kind === 'fix' || BUG_TITLE.test(claim.title ?? ''));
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
    if (isWanted && assertsSomething(change)) return known('tests');
  }
  if (isBug) return known('fix');
  if (isClaimedFix) return { kind: 'fix', is_kind_claimed: true };
  const kind = claims.findLast((claim) => claim.kind === 'feature' || claim.kind === 'refactoring')?.kind;
  return kind === undefined ? known('other') : { kind, is_kind_claimed: true };
}
