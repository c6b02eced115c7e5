/** The calls that open and read the sessions of people. */
import { type HandlerOf } from '@whoosh/bus';
import * as z from 'zod';
import { type Secret } from '@whoosh/lifecycle/config';
import { CallError, type signIn as contract } from '@whoosh/contracts';
import { ForgeError } from '@whoosh/forge';
import { type Service } from '../../base/service.ts';
import { type SignInSettings } from '../../config.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type RightsCache } from './rights-cache.ts';
import { Sealer } from './sealer.ts';
import { type SessionStore } from './session-store.ts';
import { refusal, type SignInSetup } from './setup.ts';

interface Dependencies extends Pick<Service, 'db' | 'log' | 'clock'> {
  readonly keys: readonly Secret[];
  readonly settings: SignInSettings;
  readonly setup: SignInSetup;
  readonly sessions: SessionStore;
  readonly rights: RightsCache;
}

/** The time that a person has in Gitea. */
const ATTEMPT_MS = 30 * 60_000;

/** The client keeps the attempt, encrypted. So every replica can finish it, and nobody can fill a table without signing in. */
const Attempt = z.object({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  expiresAt: z.number(),
});
const attempts = (keys: readonly Secret[]) => new Sealer(keys, 'sign-in attempt', Attempt);

export function startSignIn({ setup, keys, clock }: Dependencies): HandlerOf<typeof contract.startSignIn> {
  return async () => {
    const { signIn, application, address } = await setup.require();
    const { url, attempt } = await signIn.start(application, address).catch(explainFailure);
    const sealed = attempts(keys).seal({ ...attempt, expiresAt: clock.now() + ATTEMPT_MS });
    return { authorization_url: url, attempt: sealed.toString('base64url') };
  };
}

export function finishSignIn({
  setup,
  sessions,
  rights,
  settings,
  keys,
  clock,
  log,
}: Dependencies): HandlerOf<typeof contract.finishSignIn> {
  return async (request) => {
    const attempt = attempts(keys).open(Buffer.from(request.attempt, 'base64url'))?.value;
    if (attempt === undefined || attempt.expiresAt <= clock.now())
      throw new CallError('failed_precondition', 'This sign-in has expired. Please sign in again.');
    const { signIn, connection, application, address } = await setup.require();
    const responseUrl = Object.assign(new URL(address), { search: request.response });
    const { key: grantKey, tokens } = await signIn
      .finish(application, attempt, responseUrl)
      .catch(explainFailure);
    const person = await signIn.readPerson(tokens).catch(explainFailure);
    if (person === undefined)
      throw new CallError(
        'permission_denied',
        'Gitea has locked your account. Ask an administrator of Gitea.',
      );
    const now = clock.now();
    const session = { digest: request.token_sha256, grantKey, expiresAt: now + settings.lifetimeMs };
    if (!(await sessions.open(session, { baseUrl: connection.baseUrl, application, tokens }, now)))
      throw new CallError('conflict', 'This link was already used. Run `whoosh login` again.');
    rights.forget(grantKey);
    log.info({ login: person.login, grant: grantKey }, 'person signed in');
    return { login: person.login, expires_at: new Date(session.expiresAt).toISOString() };
  };
}

export function resolveSession({
  db,
  sessions,
  rights,
  settings,
  clock,
}: Dependencies): HandlerOf<typeof contract.resolveSession> {
  return async (request) => {
    const session = settings.isEnabled ? await sessions.find(request.token_sha256, clock.now()) : undefined;
    if (session === undefined) return { person: null };
    const added = await repositoryStore.names(db);
    const found = await rights.get(
      session.grantKey,
      added.map(({ giteaId }) => giteaId),
    );
    if (found === undefined) return { person: null };
    const { login, access } = found;
    const reached =
      access &&
      added.flatMap(({ id, fullName, giteaId }) => {
        const mayPush = access.mayPush.get(giteaId);
        return mayPush === undefined ? [] : [{ id, full_name: fullName, may_write: mayPush }];
      });
    return { person: { login, expires_at: session.expiresAt.toISOString(), repositories: reached ?? null } };
  };
}

/** The caller has no token yet, so the text must not name the internal address of Gitea. */
function explainFailure(error: unknown): never {
  if (!(error instanceof ForgeError)) throw error;
  if (error.kind === 'forbidden')
    throw new CallError(
      'permission_denied',
      'You have not allowed the access in Gitea, so you are not signed in.',
    );
  if (error.kind === 'rejected')
    throw new CallError(
      'failed_precondition',
      `The sign-in has failed: ${error.message}. Please sign in again.`,
    );
  throw refusal('no_answer');
}
