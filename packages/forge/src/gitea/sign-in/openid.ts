/** Gitea as a provider of OpenID Connect. Errors of the library never become a `cause`, because they can contain tokens. */
import { parseJson } from '@whoosh/stdx';
import * as client from 'openid-client';
import * as z from 'zod';
import { ForgeError } from '../../errors.ts';
import {
  type Application,
  type ApplicationProblem,
  type Attempt,
  type Grant,
  type PersonTokens,
} from '../../sign-in.ts';
import { networkProblem } from '../http/network-problem.ts';

/** With `openid` alone, the token could do everything that the person can. */
const SCOPES = 'openid read:user read:repository read:issue';
const TIMEOUT_SECONDS = 4;
/** The ID token comes directly from Gitea, so its times protect against nothing. A wrong clock must not prevent the sign-in. */
const CLOCK_TOLERANCE_SECONDS = 86_400;

export class OpenId {
  readonly #baseUrl: string;

  /** @param baseUrl where services reach Gitea. Browsers and the issuer use its ROOT_URL, which can differ */
  constructor(baseUrl: string) {
    this.#baseUrl = baseUrl;
  }

  /** Gitea checks client, secret and redirect address before it looks at the code. */
  async checkApplication(
    application: Application,
    redirectUrl: string,
  ): Promise<ApplicationProblem | undefined> {
    const configuration = await this.#configure(application);
    try {
      await client.genericGrantRequest(configuration, 'authorization_code', {
        code: 'none',
        redirect_uri: redirectUrl,
      });
      return undefined;
    } catch (error) {
      if (!isRefusal(error)) throw this.#failure(error);
      const reason = error.error_description ?? '';
      if (/secret/i.test(reason)) return 'wrong_secret';
      if (/redirect/i.test(reason)) return 'unknown_redirect';
      return error.error === 'invalid_client' ? 'unknown_client' : undefined;
    }
  }

  async start(application: Application, redirectUrl: string): Promise<{ url: string; attempt: Attempt }> {
    const attempt = {
      state: client.randomState(),
      nonce: client.randomNonce(),
      verifier: client.randomPKCECodeVerifier(),
    };
    const url = client.buildAuthorizationUrl(await this.#configure(application), {
      redirect_uri: redirectUrl,
      scope: SCOPES,
      state: attempt.state,
      nonce: attempt.nonce,
      code_challenge: await client.calculatePKCECodeChallenge(attempt.verifier),
      code_challenge_method: 'S256',
    });
    return { url: url.href, attempt };
  }

  async finish(application: Application, attempt: Attempt, responseUrl: URL): Promise<Grant> {
    const checks = {
      pkceCodeVerifier: attempt.verifier,
      expectedState: attempt.state,
      expectedNonce: attempt.nonce,
    };
    const configuration = await this.#configure(application);
    const response = await client
      .authorizationCodeGrant(configuration, responseUrl, checks)
      .catch((error: unknown) => {
        if (error instanceof client.AuthorizationResponseError && error.error === 'access_denied')
          throw new ForgeError('forbidden', 'The person has not allowed the access.');
        if (error instanceof client.AuthorizationResponseError || isRefusal(error))
          throw new ForgeError('rejected', error.error_description ?? error.error);
        if (error instanceof client.ClientError && INVALID_RESPONSES.has(error.code ?? ''))
          throw new ForgeError('rejected', 'the answer does not belong to this sign-in');
        throw this.#failure(error);
      });
    const { access_token: access, refresh_token: refresh = '' } = response;
    const key = [application.clientId, response.claims()?.sub, grantId(access) ?? attempt.state].join('/');
    return { key, tokens: { access, refresh } };
  }

  async refresh(application: Application, tokens: PersonTokens): Promise<PersonTokens> {
    const configuration = await this.#configure(application);
    const response = await client.refreshTokenGrant(configuration, tokens.refresh).catch((error: unknown) => {
      // Gitea reports its own failures, such as one of its database, as `invalid_request`.
      if (!isRefusal(error) || error.error === 'invalid_request') throw this.#failure(error);
      throw new ForgeError('unauthenticated', `Gitea does not renew the token: ${error.error}`);
    });
    return { access: response.access_token, refresh: response.refresh_token ?? tokens.refresh };
  }

  async #configure({ clientId, clientSecret }: Application): Promise<client.Configuration> {
    // With the full address of the document, the library accepts an issuer at another address.
    const document = new URL(`${this.#baseUrl}/.well-known/openid-configuration`);
    const options = { execute: [client.allowInsecureRequests], timeout: TIMEOUT_SECONDS };
    const found = await client
      .discovery(document, clientId, undefined, undefined, options)
      .catch((error: unknown) => {
        const status =
          error instanceof Error && error.cause instanceof Response ? error.cause.status : undefined;
        if (status === 403 || status === 404)
          throw new ForgeError('not_found', 'Gitea offers no OpenID Connect.');
        throw this.#failure(error);
      });
    // oxlint-disable-next-line typescript/unbound-method -- The method is left out, and never called.
    const { supportsPKCE: _, ...server } = found.serverMetadata();
    const configuration = new client.Configuration(
      { ...server, token_endpoint: `${this.#baseUrl}/login/oauth/access_token` },
      clientId,
      { [client.clockTolerance]: CLOCK_TOLERANCE_SECONDS },
      clientSecret === undefined ? client.None() : client.ClientSecretPost(clientSecret),
    );
    client.allowInsecureRequests(configuration);
    configuration.timeout = TIMEOUT_SECONDS;
    return configuration;
  }

  #failure(error: unknown): ForgeError {
    const { reason } = networkProblem(error, this.#baseUrl);
    return new ForgeError('unreachable', `Gitea gave no usable answer for the sign-in: ${reason}`);
  }
}

/** The library's codes for a wrong state, nonce, issuer or audience. */
const INVALID_RESPONSES: ReadonlySet<string> = new Set([
  'OAUTH_INVALID_RESPONSE',
  'OAUTH_JWT_CLAIM_COMPARISON_FAILED',
]);

function isRefusal(error: unknown): error is client.ResponseBodyError {
  return error instanceof client.ResponseBodyError && error.status === 400;
}

/** Gitea's access token is a JWT that names its grant. A permission that was revoked and given again has another id. */
function grantId(accessToken: string): number | undefined {
  const claims = parseJson(Buffer.from(accessToken.split('.')[1] ?? '', 'base64url').toString());
  return z.object({ gnt: z.number() }).safeParse(claims).data?.gnt;
}
