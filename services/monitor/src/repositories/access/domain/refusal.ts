export type RefusalReason =
  /** The user has no write access to the repository. */
  | 'no_write_access'
  /** The user belongs to an organisation, and Gitea does not tell whether to a team with write access. */
  | 'unknown_access'
  /** The user whose token WHOOSH uses. */
  | 'own_user'
  /** A bot. */
  | 'bot'
  /** The timeline names no user: an imported issue, or a deleted account. */
  | 'unknown_user'
  /** The author of the issue has no write access, and may have edited the text after the trigger. */
  | 'text_changed';
