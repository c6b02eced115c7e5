import { type Request, type Response } from 'express';
import { assert } from '@whoosh/stdx';
import { type Identity, type KnownCaller } from '../domain/identity.ts';

/** What the handlers before a route store about a request. */
export interface RequestState {
  readonly requestId: string;
  identity: Identity;
  /** The pattern of the route, for logs, traces and metrics. Unlike paths, the number of patterns is limited. */
  route: string;
}

const states = new WeakMap<Request, RequestState>();

export function openState(request: Request, state: RequestState): void {
  states.set(request, state);
}

export function stateOf(request: Request): RequestState {
  const state = states.get(request);
  assert(state !== undefined, 'the first handler stores the state of every request');
  return state;
}

/** Only for requests that have passed `authorize`. */
export function knownCallerOf(request: Request): KnownCaller {
  const { identity } = stateOf(request);
  assert(identity.known, 'an authorized request has a caller');
  return identity.caller;
}

/** The pattern of a request that matches no route. */
export const NO_ROUTE = 'none';

export function isAnswered(response: Response): boolean {
  return response.headersSent || response.writableEnded;
}
