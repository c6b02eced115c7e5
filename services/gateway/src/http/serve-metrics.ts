/** The HTTP service discovery of Prometheus, and the metrics of each replica that it lists. */
import { type RequestHandler, Router } from 'express';
import { type Bus, listMetricsTargets, MetricsTarget, NO_REPLICA, readReplicaMetrics } from '@whoosh/bus';
import { hasBearerToken } from '@whoosh/lifecycle';
import { HttpError } from '../domain/failure.ts';
import {
  instanceLabel,
  type KnownTarget,
  reconcileTargets,
  SCRAPE_PATHS,
  withoutMisnamedGauges,
} from '../domain/scrape-targets.ts';
import { noStore } from './security-headers.ts';
import { methodNotAllowed, setRouteName } from './serve-routes.ts';

const TEXT_FORMAT = 'text/plain; version=0.0.4; charset=utf-8';

/** Without a token, nobody may read. `limit` counts only the refused requests, because each replica needs several per minute. */
export function serveMetrics(bus: Bus, tokens: readonly string[], limit: RequestHandler): Router {
  const requireToken: RequestHandler = (request, response, next) => {
    if (tokens.length > 0 && hasBearerToken(request, tokens)) return next();
    response.setHeader('WWW-Authenticate', 'Bearer');
    const refusal = new HttpError('unauthenticated', 'This needs the token that `whoosh prometheus` prints.');
    return limit(request, response, (limited?: unknown) => next(limited ?? refusal));
  };
  const { targets, replica } = SCRAPE_PATHS;
  const router = Router();
  router.get(targets, setRouteName(targets), noStore, requireToken, listTargets(bus));
  router.get(replica, setRouteName(replica), noStore, requireToken, async (request, response) => {
    const target = MetricsTarget.safeParse(request.query).data;
    if (target === undefined)
      throw new HttpError('invalid_argument', `Name a service and a replica that ${targets} lists.`);
    const text = await readReplicaMetrics(bus.connection, target).catch((cause: unknown) => {
      throw new HttpError('unavailable', `${instanceLabel(target)} does not answer. ${String(cause)}`);
    });
    response.setHeader('content-type', TEXT_FORMAT).end(withoutMisnamedGauges(text));
  });
  for (const path of [targets, replica]) router.all(path, setRouteName(path), methodNotAllowed(['get']));
  return router;
}

function listTargets(bus: Bus): RequestHandler {
  let known: readonly KnownTarget<MetricsTarget>[] = [];
  return async (_request, response) => {
    const answering = await listMetricsTargets(bus.connection).catch(() => []);
    // After an error, Prometheus keeps the targets that it has.
    if (answering.length === 0) throw new HttpError('unavailable', 'No service answers over NATS.');
    const running = answering.filter(({ replica }) => replica !== NO_REPLICA);
    known = reconcileTargets(known, running, performance.now());
    const listed = known.map(({ target }) => target);
    // A service without any container shows as one target that is down.
    for (const target of answering)
      if (!listed.some(({ service }) => service === target.service)) listed.push(target);
    response.json(
      listed.map((target) => ({
        // The job replaces this address with that of the gateway.
        targets: [target.service],
        labels: {
          service: target.service,
          instance: instanceLabel(target),
          ...Object.fromEntries(Object.entries(target).map(([name, value]) => [`__param_${name}`, value])),
        },
      })),
    );
  };
}
