import * as z from 'zod';
import { assert } from '@whoosh/stdx';
import { type CallContract, type ErrorCode, type Principal } from '@whoosh/contracts';
import { type Access } from '../domain/access.ts';
import { type AgentScope } from '../domain/agent-scope.ts';
import { type KnownCaller } from '../domain/identity.ts';
import { type LimitedAccess } from '../domain/limited-access.ts';
import { type RouteContext } from '../route-context.ts';

export type Method = 'get' | 'post' | 'put' | 'delete';

/** The HTTP side of a route. */
export interface RouteOptions {
  readonly who: Access;
  /**
   * Limits agents that WHOOSH has started. The first path parameter, or the field `task_id`, names the task or council. Routes for any
   * valid token need it, otherwise these agents get 403.
   */
  readonly agentScope?: AgentScope;
  /** What a caller who is limited to repositories may do. Without it, such a caller gets 403. */
  readonly limited?: LimitedAccess;
  /** Removes what tells about other repositories from the reply to a limited caller. */
  readonly redact?: (reply: never) => unknown;
  /** Whether the token of a run without a coding agent is valid here. On all other routes it gets 403. */
  readonly allowsRuns?: true;
  /** The operation's name in the OpenAPI document. */
  readonly operation: string;
  /** Maps each path parameter to a field of the request. */
  readonly params?: Readonly<Record<string, string>>;
  readonly status?: 200 | 201 | 202;
  readonly message: string;
  /** Ignores and counts unknown fields of the body instead of rejecting them, because existing agents send additional fields. */
  readonly lenient?: true;
  /**
   * The path of the GET route that shows the result of this change. A change that takes longer than the deadline of a call is
   * answered with 202 or 504, and this path. Routes without it may be repeated without a second effect.
   */
  readonly progressAt?: string;
  readonly examples?: RouteExamples;
}

/** Examples for the OpenAPI document. A test checks them against the schemas. */
export interface RouteExamples {
  readonly request?: Readonly<Record<string, unknown>>;
  readonly reply?: Readonly<Record<string, unknown>>;
  /** The errors that a client should handle. */
  readonly errors?: Readonly<
    Partial<
      Record<ErrorCode, { readonly error: string; readonly details?: Readonly<Record<string, unknown>> }>
    >
  >;
}

/** One route with everything that the router and the OpenAPI document need. */
export interface Route extends RouteOptions {
  readonly method: Method;
  /** Path parameters have the form `{name}`, as in OpenAPI. */
  readonly path: string;
  readonly description: string;
  readonly request: z.ZodObject;
  readonly reply: z.ZodType;
  readonly errors: readonly ErrorCode[];
  /** Either another service answers over NATS, or the gateway itself. */
  readonly answer:
    | {
        readonly by: 'call';
        readonly contract: CallContract;
        readonly prepare?: ((request: never, context: RouteContext) => unknown) | undefined;
      }
    | {
        readonly by: 'gateway';
        readonly handle: (
          request: never,
          context: RouteContext,
          principal: Principal,
          caller: KnownCaller,
        ) => Promise<unknown>;
      };
}

interface CallRouteOptions<Request> extends RouteOptions {
  /** Changes the valid request before the call. */
  readonly prepare?: (request: Request, context: RouteContext) => Request;
}

/** Creates a route that makes one call. The gateway validates the request with the schema of the called service. */
export function callRoute<Request, Reply>(
  method: Method,
  path: string,
  contract: CallContract<Request, Reply, string>,
  { prepare, ...form }: CallRouteOptions<Request>,
): Route {
  const { name, description, request, reply, errors } = contract;
  assert(request instanceof z.ZodObject, `the request of ${name} (${path}) is an object`);
  const answer = { by: 'call', contract: contract as CallContract<unknown, unknown>, prepare } as const;
  return { ...form, method, path, description, request, reply, errors, answer };
}

/** Creates a route that the gateway answers itself. */
export function ownRoute<Request extends z.ZodObject, Reply extends z.ZodType>(
  method: Method,
  path: string,
  options: RouteOptions & {
    readonly description: string;
    readonly request: Request;
    readonly reply: Reply;
    readonly errors?: readonly ErrorCode[];
    readonly handle: (
      request: z.output<Request>,
      context: RouteContext,
      principal: Principal,
      caller: KnownCaller,
    ) => Promise<z.input<Reply>>;
  },
): Route {
  const { errors = [], handle, ...form } = options;
  return { ...form, method, path, errors, answer: { by: 'gateway', handle } };
}

/** Undefined for routes whose service checks the agent itself. */
export function agentScopeOf({ who, agentScope }: RouteOptions): AgentScope | undefined {
  return agentScope ?? (who === 'any' ? 'none' : undefined);
}

/** Where the fields of a request are that are not in the path. */
export function inputOf(route: Route): 'query' | 'body' {
  return route.method === 'get' || route.method === 'delete' ? 'query' : 'body';
}

/** Whether the called service stores the `Idempotency-Key`, so that a repeated request has no second effect. */
export function keepsKey({ answer }: Route): boolean {
  return answer.by === 'call' && answer.contract.keepsKey;
}

const NO_FIELDS = z.strictObject({});

/** Splits the schema of the request into the fields of the path and the fields of query or body. */
export function splitRequest(route: Route): { fromPath: z.ZodObject; fromInput: z.ZodObject } {
  const fields = Object.values(route.params ?? {});
  // Do not split the schema without need: a split schema loses the rules between its fields.
  if (fields.length === 0) return { fromPath: NO_FIELDS, fromInput: route.request };
  for (const field of fields) assert(field in route.request.shape, `${route.path} names the field ${field}`);
  const mask: Record<string, true> & Record<number, never> = {};
  for (const field of fields) mask[field] = true;
  return { fromPath: route.request.pick(mask), fromInput: route.request.omit(mask) };
}
