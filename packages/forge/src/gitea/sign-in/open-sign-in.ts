import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Connection } from '../../forge.ts';
import { type PersonTokens, type SignIn } from '../../sign-in.ts';
import { giteaAddress } from '../domain/address.ts';
import { Api } from '../http/api.ts';
import { GiteaRequests } from '../http/requests.ts';
import { readServer } from '../server.ts';
import { ensureApplication } from './applications.ts';
import { OpenId } from './openid.ts';
import { findUnknownLogins, readAccess, readPerson } from './person-access.ts';

const LIMITS = { retriesMax: 1, retryDelayMs: 100, debugUrls: false };

/**
 * Opening makes no request. The requests of people do not count for the health of WHOOSH's own connection.
 * @param signal ends all requests to the API
 */
export function openGiteaSignIn(connection: Connection, log: Log, signal: AbortSignal): SignIn {
  const api = (current: Connection) =>
    new Api(new GiteaRequests({ ...LIMITS, log, connection: { current } }), log, { signal });
  const asPerson = ({ access }: PersonTokens) => api({ ...connection, token: { reveal: () => access } });
  const openId = new OpenId(giteaAddress(connection.baseUrl));
  return {
    ensureApplication: (redirectUrl) => ensureApplication(api(connection), redirectUrl),
    checkApplication: (application, redirectUrl) => openId.checkApplication(application, redirectUrl),
    findUnknownLogins: (logins) => findUnknownLogins(api(connection), logins),
    hasScopes: async () => (await readServer(api(connection))).capabilities.signInScopes,
    start: (application, redirectUrl) => openId.start(application, redirectUrl),
    finish: (application, attempt, responseUrl) => openId.finish(application, attempt, responseUrl),
    refresh: (application, tokens) => openId.refresh(application, tokens),
    readPerson: (tokens) => readPerson(asPerson(tokens)),
    readAccess: (tokens, person, ids, before) => readAccess(asPerson(tokens), person, ids, before),
  };
}
