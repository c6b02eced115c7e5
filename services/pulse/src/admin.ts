import { type IncomingMessage, type ServerResponse } from 'node:http';
import { backbeat, CallError, ERRORS } from '@whoosh/contracts';
import {
  hasBearerToken,
  type RouteHandler,
  readJson,
  sendJson,
  type ServiceContext,
} from '@whoosh/lifecycle';
import { ADMIN_PORT_CALLER } from './domain/may-conduct.ts';
import { type PulseEnv } from './config.ts';
import { type Pulse } from './pulse.ts';

/** The admin API. If an admin token is configured, changes of the tempo need it. */
export function addAdminRoutes(
  admin: ServiceContext<PulseEnv>['admin'],
  pulse: Pulse,
  tokens: readonly string[],
): void {
  admin.route(
    'GET',
    '/api/v1/status',
    answered(async () => ({ status: 200, body: await pulse.status() })),
  );
  const guarded = (handler: Handler): RouteHandler =>
    answered(async (request) => {
      if (!hasBearerToken(request, tokens))
        throw new CallError('unauthenticated', 'an admin token is needed');
      return handler(request);
    });
  admin.route(
    'POST',
    '/api/v1/tempo',
    guarded(async (request) => {
      const json = await readJson(request);
      if (!json.ok) throw new CallError('invalid_argument', json.reason);
      const change = backbeat.TempoChange.safeParse(json.value);
      if (!change.success) {
        const problems = change.error.issues.map(
          ({ path, message }) => `${path.join('.') || 'body'}: ${message}`,
        );
        throw new CallError('invalid_argument', problems.join('; '));
      }
      return { status: 202, body: await pulse.setTempo(change.data, ADMIN_PORT_CALLER) };
    }),
  );
  admin.route(
    'DELETE',
    '/api/v1/tempo/ramp',
    guarded(async () => ({ status: 200, body: await pulse.cancelRamp(ADMIN_PORT_CALLER) })),
  );
}

type Handler = (request: IncomingMessage) => Promise<{ readonly status: number; readonly body: unknown }>;

function answered(handler: Handler): RouteHandler {
  return async (request: IncomingMessage, response: ServerResponse) => {
    try {
      const { status, body } = await handler(request);
      sendJson(response, status, body);
    } catch (cause) {
      if (!(cause instanceof CallError)) throw cause;
      const { code, message, details } = cause;
      const error = { code, message, ...(details !== undefined && { details }) };
      sendJson(response, ERRORS[code].http, { error });
    }
  };
}
