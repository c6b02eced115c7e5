import { inboxPrefix } from '@whoosh/backbeat-sdk/contracts';

const { NATS_USER: user, NATS_PASSWORD: pass = '' } = process.env;

/** The options of the NATS client for the login in the environment. A user may receive only its own replies. */
export const login = user === undefined ? {} : { user, pass, inboxPrefix: inboxPrefix(user) };
