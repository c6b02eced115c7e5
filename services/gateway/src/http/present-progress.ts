import { type Request, type Response } from 'express';
import { CallError } from '@whoosh/contracts';
import { HttpError } from '../domain/failure.ts';
import { keepsKey, type Route } from '../routes/route.ts';
import { isInProgress } from './call-service.ts';

/**
 * Answers a change that has no result within the deadline of a call, and throws every other error again. 202 needs the word of the service
 * that the request is stored, because a service that has just stopped is as silent as a slow one. `Location` names the resource that
 * shows the result. A client with an `Idempotency-Key` needs none of this: it repeats the request.
 */
export function presentProgress(route: Route, error: unknown, request: Request, response: Response): void {
  const isLate = error instanceof CallError && error.code === 'deadline_exceeded';
  const isRepeatable = keepsKey(route) && request.get('idempotency-key') !== undefined;
  const isOpen = (isLate || isInProgress(error)) && !isRepeatable;
  const progress = isOpen ? setLocation(route, request, response) : undefined;
  if (progress === undefined) throw error;
  const advice = `See ${progress} for its result before you repeat it.`;
  if (isLate) {
    const message = `The service did not answer in time, so the change may or may not happen. ${advice}`;
    throw new HttpError('outcome_unknown', message, { progress });
  }
  const message = `The request is stored, and takes longer than expected. ${advice}`;
  response.status(202).json({ status: 'accepted', data: { progress }, message });
}

/** Sets `Location` to the path that shows the result of a change, and returns this path. */
export function setLocation(route: Route, request: Request, response: Response): string | undefined {
  const path = route.progressAt?.replaceAll(/\{(\w+)\}/g, (_all, name: string) =>
    encodeURIComponent(String(request.params[name])),
  );
  if (path !== undefined) response.setHeader('Location', relativeUrl(request.path, path));
  return path;
}

/** Builds a URL that is also correct when a proxy serves the gateway below a path such as `/whoosh/`. */
function relativeUrl(from: string, to: string): string {
  return '../'.repeat(from.split('/').length - 2) + to.slice(1);
}
