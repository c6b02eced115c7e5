/**
 * The sign-in with Gitea. The Gitea tokens of people stay in the monitor, and only the digest of a session's token reaches it. No name of
 * these calls is one of a call that only reads, so only the gateway may make them.
 */
import * as z from 'zod';
import { Id, Sha256, Timestamp } from './common.ts';
import { call } from './define.ts';
import { text } from './text.ts';

/** The web UI, the command line and the gateway recognise the token of a session by this prefix. */
export const SESSION_TOKEN_PREFIX = 'whoosh_session_';

/** The address of WHOOSH's web UI, to which Gitea sends people back. */
const PageAddress = z
  .url({ protocol: /^https?$/, error: 'must be an http(s) address' })
  .max(2_000)
  .regex(/^[^?#@]*$/, 'must have no query, fragment or user')
  // The format `uri` of JSON Schema would reject addresses that we accept, such as one with an umlaut.
  .meta({ format: undefined });

export const SignInState = z.object({
  address: z
    .string()
    .nullable()
    .describe("Where people open the web UI. It is also the application's redirect address"),
  problem: z.string().nullable().describe('What is missing and what to do; null when people can sign in'),
});
export type SignInState = z.infer<typeof SignInState>;

export const SignInSettings = SignInState.extend({
  is_enabled: z.boolean().describe('False when WHOOSH_SIGN_IN turns it off'),
  client_id: z.string().nullable().describe('Names the OAuth2 application in Gitea'),
  is_automatic: z
    .boolean()
    .describe("Whether the application belongs to WHOOSH's user, so that nobody had to enter it"),
  administrators: z
    .array(z.string())
    .describe("The logins that administer WHOOSH, besides Gitea's administrators"),
  warning: z.string().optional().describe('A danger and what to do, although people can sign in'),
});
export type SignInSettings = z.infer<typeof SignInSettings>;

export const checkSignIn = call('monitor', 'sign_in.check', {
  request: z.strictObject({}),
  reply: SignInSettings,
  errors: [],
  description:
    "Whether people can sign in with Gitea. Creates the OAuth2 application if it is missing and WHOOSH's token may",
});

const word = () => text(200).regex(/^\S+$/, 'must be a text without spaces');

export const configureSignIn = call('monitor', 'sign_in.configure', {
  request: z.strictObject({
    address: PageAddress.optional().describe('Where people open the web UI. Left out: unchanged'),
    client_id: word()
      .nullable()
      .optional()
      .describe('Left out: unchanged. Null: WHOOSH uses an application of its own user'),
    client_secret: word().optional().describe('Only with `client_id`, for a confidential application'),
  }),
  reply: SignInSettings,
  errors: ['failed_precondition'],
  description: 'Sets up the sign-in with Gitea. An application is stored only when Gitea accepts it',
});

export const startSignIn = call('monitor', 'sign_in.start', {
  request: z.strictObject({}),
  reply: z.object({
    authorization_url: z.string().describe('Where the browser goes'),
    attempt: z.string().describe('The client keeps it until Gitea sends the browser back'),
  }),
  errors: ['failed_precondition'],
  description: 'Begins a sign-in with Gitea',
});

export const SignInResponse = z.strictObject({
  attempt: text(2_000).describe('As the start of this sign-in has returned it'),
  response: text(4_000).describe('The query with which Gitea has sent the browser back'),
});

export const OpenedSession = z.object({
  login: z.string().describe('Of the person in Gitea'),
  expires_at: Timestamp.describe('When the token expires'),
});

export const finishSignIn = call('monitor', 'sign_in.finish', {
  request: SignInResponse.extend({
    token_sha256: Sha256.describe('The digest of the token that stands for the new session'),
  }),
  reply: OpenedSession,
  errors: ['failed_precondition', 'permission_denied', 'conflict'],
  description: 'Completes a sign-in with Gitea and opens a session',
});

export const SignedInPerson = z.object({
  login: z.string(),
  expires_at: Timestamp,
  repositories: z
    .array(z.object({ id: Id, full_name: z.string(), may_write: z.boolean() }))
    .nullable()
    .describe('Null for an administrator'),
});
export type SignedInPerson = z.infer<typeof SignedInPerson>;

const BySession = z.strictObject({ token_sha256: Sha256 });

export const resolveSession = call('monitor', 'sign_in.resolve', {
  request: BySession,
  reply: z.object({
    person: SignedInPerson.nullable().describe('Null when the session has ended or never began'),
  }),
  errors: [],
  description: 'The person of a session, with the rights that Gitea gives the person now',
});

export const endSession = call('monitor', 'sign_in.end', {
  request: BySession,
  reply: z.object({}),
  errors: [],
  description: 'Signs out. Succeeds also when the session has already ended',
});
