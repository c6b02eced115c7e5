import { type ErrorRequestHandler, type RequestHandler, Router } from 'express';
import { type Bus } from '@whoosh/bus';
import { type WebhookFormat } from '@whoosh/forge';
import { LogThrottle } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { readRawBody } from '../http/read-body.ts';
import { noStore } from '../http/security-headers.ts';
import { methodNotAllowed, setRouteName } from '../http/serve-routes.ts';
import { type GatewayMetrics } from '../metrics.ts';
import { checkDelivery, storeDelivery, type WebhookOptions } from './receive-delivery.ts';

/** One log line for each error code in this time. Everybody can send deliveries, so they must not fill the log. */
const REJECTED_LOGGED_EVERY_MS = 10_000;

const ADVICE: Readonly<Record<string, string>> = {
  unauthenticated:
    'The secret of the webhook in Gitea differs from WHOOSH_GITEA_WEBHOOK_TOKEN, or the sender is not Gitea.',
  disabled: 'Set WHOOSH_GITEA_WEBHOOK_TOKEN to accept webhooks.',
};

/** Serves the webhook endpoint for Gitea. Rejected deliveries count towards the rate limit of the sender's address. */
export function serveWebhook(options: {
  format: WebhookFormat;
  path: string;
  secrets: readonly string[];
  bus: Bus;
  log: Log;
  metrics: GatewayMetrics;
  limits: { general: RequestHandler; webhooks: RequestHandler };
}): Router {
  const { format, path, bus, secrets, log, metrics, limits } = options;
  const throttle = new LogThrottle(REJECTED_LOGGED_EVERY_MS);
  const webhook: WebhookOptions = {
    format,
    bus,
    secrets,
    onStored: (result) => metrics.deliveries.inc({ result }),
    onFailed: () => metrics.deliveries.inc({ result: 'failed' }),
    onRejected: (code, event) => {
      metrics.deliveries.inc({ result: code === 'unauthenticated' ? 'wrong_signature' : 'refused' });
      const suppressed = throttle.pass(code, performance.now());
      if (suppressed === undefined) return;
      log.warn({ code, event, suppressed, advice: ADVICE[code] }, 'webhook delivery rejected');
    },
  };
  const countRejected: ErrorRequestHandler = (error, request, response, next) =>
    limits.general(request, response, (limited?: unknown) => next(limited ?? error));
  const router = Router();
  router.post(
    path,
    setRouteName(path),
    noStore,
    readRawBody,
    checkDelivery(webhook),
    countRejected,
    limits.webhooks,
    storeDelivery(webhook),
  );
  router.all(path, setRouteName(path), methodNotAllowed(['post']));
  return router;
}
