/**
 * Where the own commits of a pull request begin. A person can choose another base, or drop commits from the base. Then the branch has commits
 * that are neither its own nor in its base, and a merge would bring them in.
 */
export interface ForkPoint {
  /** The base on which the work was built. */
  readonly branch: string;
  /** The newest commit of that base in the branch. Missing when the branch has too many commits to find it. */
  readonly commit?: string | undefined;
  /** The present base lacks this commit. */
  readonly isForeign: boolean;
}
