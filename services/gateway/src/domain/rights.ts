/** Which repositories a caller reaches. The role of its token decides what it may do besides. */

export interface RepositoryRight {
  readonly id: string;
  /** owner/name */
  readonly name: string;
  /** Whether the caller may start, stop and retry work, and write to agents. */
  readonly mayWrite: boolean;
}

/** `limited`: a person who has signed in with Gitea, or a token for some repositories. */
export type Rights =
  | { readonly kind: 'all' }
  | { readonly kind: 'limited'; readonly repositories: ReadonlyMap<string, RepositoryRight> };

export const ALL_RIGHTS: Rights = { kind: 'all' };
