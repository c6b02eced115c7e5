import * as z from 'zod';
import { Sha256, signIn, text } from '@whoosh/contracts';
import { callRoute, ownRoute, type Route } from './route.ts';

const open = { who: 'anyone', tag: 'access' } as const;
const settings = { path: '/api/v1/sign-in/settings', who: 'admin', tag: 'access' } as const;
const NO_FIELDS = z.strictObject({});

export const SIGN_IN_ROUTES: readonly Route[] = [
  ownRoute(
    { ...open, method: 'get', path: '/api/v1/sign-in', operation: 'getSignInState', message: 'Sign-in' },
    {
      description: 'Whether people can sign in with Gitea, and at which address',
      request: NO_FIELDS,
      reply: signIn.SignInState,
      handle: (_request, { sessions }) => sessions.readState(),
    },
  ),
  ownRoute(
    {
      ...open,
      method: 'post',
      path: '/api/v1/sign-in/start',
      operation: 'startSignIn',
      message: 'Sign-in started',
    },
    {
      description: 'Begins a sign-in with Gitea. Gitea sends the browser back to the page, with a query',
      request: NO_FIELDS,
      reply: signIn.startSignIn.reply,
      errors: signIn.startSignIn.errors,
      handle: (_request, { sessions }) => sessions.start(),
    },
  ),
  ownRoute(
    {
      ...open,
      method: 'post',
      path: '/api/v1/sign-in/finish',
      operation: 'finishSignIn',
      message: 'Signed in',
    },
    {
      description: 'Opens a session. Its token has the rights that Gitea gives the person at each moment',
      request: z.strictObject({
        ...signIn.SignInResponse.shape,
        token_sha256: Sha256.optional().describe(
          'The digest of a token that `whoosh login` has made. Then the reply has none',
        ),
      }),
      reply: signIn.OpenedSession.extend({ token: z.string().nullable() }),
      errors: signIn.finishSignIn.errors,
      handle: (request, { sessions }) => sessions.finish(request),
    },
  ),
  ownRoute(
    { ...open, method: 'post', path: '/api/v1/sign-in/end', operation: 'signOut', message: 'Signed out' },
    {
      description: 'Ends a session, also while Gitea does not answer. Other kinds of tokens stay valid',
      request: z.strictObject({ token: text(200) }),
      reply: z.object({}),
      handle: async ({ token }, { sessions }) => {
        await sessions.end(token);
        return {};
      },
    },
  ),
  callRoute(
    { ...settings, method: 'get', operation: 'getSignInSettings', message: 'Sign-in' },
    signIn.checkSignIn,
  ),
  callRoute(
    {
      ...settings,
      method: 'put',
      operation: 'setSignInSettings',
      progressAt: settings.path,
      message: 'Sign-in changed',
    },
    signIn.configureSignIn,
  ),
];
