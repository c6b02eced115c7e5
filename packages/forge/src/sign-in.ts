/**
 * Signs people in with their account on the forge (OpenID Connect with PKCE), and reads their rights with their own tokens.
 *
 * Errors: every method rejects with a `ForgeError`, which never contains a token. The kind `unauthenticated` means that the forge no longer
 * accepts the person's token. All other kinds leave the person's rights unknown.
 */

/** An OAuth application of the forge. */
export interface Application {
  readonly clientId: string;
  /** Only a confidential application has one. */
  readonly clientSecret?: string | undefined;
}

export type ApplicationProblem = 'unknown_client' | 'wrong_secret' | 'unknown_redirect';

/** The secrets of one sign-in, from its start to its end. */
export interface Attempt {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export interface PersonTokens {
  readonly access: string;
  readonly refresh: string;
}

export interface Grant {
  /** The same for all sign-ins of a person, until the person revokes the permission. */
  readonly key: string;
  readonly tokens: PersonTokens;
}

export interface Person {
  readonly login: string;
  readonly isAdmin: boolean;
  /** Whether the forge lists only what was shared with the person. */
  readonly isRestricted: boolean;
}

export interface PersonAccess {
  /** The repositories whose code and issues the person may read, each with whether the person may push. */
  readonly mayPush: ReadonlyMap<number, boolean>;
  /** The repositories that needed a request of their own and were hidden, in the order of their last check. */
  readonly hidden: readonly number[];
}

export interface SignIn {
  /** Finds or creates a public application of the token's user. Undefined when there is none and the token may not create one. */
  ensureApplication(redirectUrl: string): Promise<Application | undefined>;
  /** Changes nothing. Rejects with the kind `not_found` when the server has no OpenID Connect. */
  checkApplication(application: Application, redirectUrl: string): Promise<ApplicationProblem | undefined>;
  /** The logins that no visible account has. Anybody who registers one would get what it was meant for. */
  findUnknownLogins(logins: readonly string[]): Promise<string[]>;
  /** Whether the tokens of people can only read. Some servers ignore the scopes. */
  hasScopes(): Promise<boolean>;
  /** Returns the address to which the browser goes. */
  start(application: Application, redirectUrl: string): Promise<{ url: string; attempt: Attempt }>;
  /**
   * Rejects with the kind `forbidden` when the person has declined, and `rejected` when the response does not belong to the attempt.
   * @param responseUrl the redirect address with the query of the forge
   */
  finish(application: Application, attempt: Attempt, responseUrl: URL): Promise<Grant>;
  refresh(application: Application, tokens: PersonTokens): Promise<PersonTokens>;
  /** Undefined when the forge has locked the account. */
  readPerson(tokens: PersonTokens): Promise<Person | undefined>;
  /** @param before the last result, which saves requests. It never gives access */
  readAccess(
    tokens: PersonTokens,
    person: Person,
    ids: readonly number[],
    before?: PersonAccess,
  ): Promise<PersonAccess>;
}
