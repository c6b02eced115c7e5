/**
 * Prints an access token: `node services/gateway/src/mint-token.ts --user ada --role admin`. Needs WHOOSH_AUTH_JWT_SECRET of the gateway
 * in its environment. `--repository owner/name`, also several times, limits the token, and `--write` lets it start work there. A token
 * holds the id of a repository, so a name needs the address of the running gateway: `--url`, or WHOOSH_URL. An id needs none.
 */
import { parseArgs } from 'node:util';
import * as z from 'zod';
import { ConfigError, duration, readEnv, secret } from '@whoosh/lifecycle/config';
import { gateway, Id } from '@whoosh/contracts';
import { signToken } from './sign-in/sign-token.ts';

const LOOKUP_MS = 15_000;

const Env = z.object({
  WHOOSH_AUTH_JWT_SECRET: secret({ lengthMin: 32 }),
  WHOOSH_AUTH_JWT_EXPIRY: duration('24h'),
});
const Options = z
  .object({
    user: gateway.TokenUser,
    role: z.enum(['admin', 'user', 'agent', 'service']).default('user'),
    repository: z.array(z.string()).max(gateway.TOKEN_REPOSITORIES_MAX).default([]),
    write: z.boolean().default(false),
    url: z.url({ protocol: /^https?$/, error: 'must be an http(s) address' }).optional(),
  })
  .refine(({ role, repository }) => role === 'user' || repository.length === 0, {
    path: ['role'],
    error: 'a token for some repositories has the role user',
  })
  .refine(({ write, repository }) => !write || repository.length > 0, {
    path: ['write'],
    error: 'needs --repository',
  });

const Answer = z.object({ data: gateway.CreatedToken.optional(), error: z.string().optional() });

/** The route that creates tokens knows the rules for names. Its token is not used, because its lifetime has another limit. */
async function findIds(
  names: readonly string[],
  url: string | undefined,
  jwtSecret: string,
): Promise<string[]> {
  if (names.length === 0) return [];
  if (url === undefined)
    throw new Error(`To find ${names.join(', ')}, give the address of WHOOSH with --url or WHOOSH_URL.`);
  const token = await signToken(
    { user: 'mint-token', role: 'admin', expiresAtMs: Date.now() + 60_000 },
    jwtSecret,
  );
  const response = await fetch(`${url.replace(/\/+$/, '')}/api/v1/tokens`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ user: 'mint-token', repositories: names, expires_in_seconds: 1 }),
    signal: AbortSignal.timeout(LOOKUP_MS),
  }).catch((cause: unknown) => {
    throw new Error(`${url} does not answer.`, { cause });
  });
  const { data, error } = Answer.safeParse(await response.json().catch(() => undefined)).data ?? {};
  if (data === undefined)
    throw new Error(error ?? `${url} is no gateway of WHOOSH: it answers ${response.status}.`);
  return data.repositories.map(({ id }) => id);
}

try {
  const { values } = parseArgs({
    options: {
      user: { type: 'string' },
      role: { type: 'string' },
      repository: { type: 'string', multiple: true },
      write: { type: 'boolean' },
      url: { type: 'string' },
    },
  });
  const fromEnvironment = values.repository && (process.env['WHOOSH_URL'] || undefined);
  const options = Options.safeParse({ url: fromEnvironment, ...values });
  if (!options.success)
    throw new ConfigError(options.error.issues.map((issue) => `--${issue.path.join('.')}: ${issue.message}`));
  const { user, role, repository, write: mayWrite, url } = options.data;
  const env = readEnv(Env, process.env);
  const jwtSecret = env.WHOOSH_AUTH_JWT_SECRET.reveal();
  const { ids = [], names = [] } = Object.groupBy(repository, (each) =>
    Id.safeParse(each).success ? 'ids' : 'names',
  );
  const limit = {
    ids: [...ids.map((id) => id.toLowerCase()), ...(await findIds(names, url, jwtSecret))],
    mayWrite,
  };
  const expiresAtMs = Date.now() + env.WHOOSH_AUTH_JWT_EXPIRY;
  const token = await signToken(
    { user, expiresAtMs, ...(repository.length === 0 ? { role } : { limit }) },
    jwtSecret,
  );
  process.stdout.write(`${token}\n`);
} catch (cause) {
  process.stderr.write(`${cause instanceof Error ? cause.message : String(cause)}\n`);
  process.exitCode = 1;
}
