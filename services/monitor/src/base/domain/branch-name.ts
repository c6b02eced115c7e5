export const BRANCH_PREFIX_DEFAULT = 'whoosh/';

/** Branch names stay readable in lists. */
const SLUG_CHARACTERS_MAX = 40;

/** `whoosh/7-add-retry`, for the second attempt `whoosh/7-add-retry.2`. Computed once per attempt: the title can change later. */
export function branchName(
  number: number,
  title: string,
  attempt: number,
  prefix = BRANCH_PREFIX_DEFAULT,
): string {
  const slug = slugOf(title);
  return `${prefix}${number}${slug === '' ? '' : `-${slug}`}${attempt === 1 ? '' : `.${attempt}`}`;
}

/**
 * Whether a branch belongs to any attempt at this issue. People also use prefixes such as `feat/`, and earlier attempts can have any. So
 * a prefix other than the default counts only for a pull request of WHOOSH's own user.
 */
export function isBranchOf(branch: string, number: number, isByOwnUser: boolean): boolean {
  const prefix = isByOwnUser ? '.+' : BRANCH_PREFIX_DEFAULT;
  return new RegExp(`^${prefix}${number}(?:[-.]|$)`).test(branch);
}

function slugOf(title: string): string {
  const words = title
    .normalize('NFKD')
    .replaceAll(/\p{Mark}/gu, '')
    .replaceAll('ß', 'ss')
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  let slug = words.shift()?.slice(0, SLUG_CHARACTERS_MAX) ?? '';
  for (const word of words) {
    if (slug.length + 1 + word.length > SLUG_CHARACTERS_MAX) break;
    slug += `-${word}`;
  }
  return slug;
}
