/** The verification cannot go on. The message is written for the people who wait for its result. */
export class WorkspaceError extends Error {
  override readonly name = 'WorkspaceError';
}

/** A part of WHOOSH has made a command fail, so its result says nothing about the repository. */
export class Outage extends WorkspaceError {}

/** The caller has named a checkout, a commit or a rules file that cannot be used. */
export class InvalidInput extends WorkspaceError {}
