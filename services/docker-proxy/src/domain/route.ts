/** Decides from method and address alone what may happen with a request. Everything that is not listed is rejected. */

/** What must be true of the object before the request is forwarded. */
export type Rule =
  /** Nothing: the answer contains no secret once {@link withoutEnvironment} has cleaned it. */
  | { readonly type: 'read'; readonly isStream: boolean }
  /** The body must describe an agent, or the secret of one. */
  | { readonly type: 'create'; readonly kind: 'service' | 'secret' }
  /** The object must have been made for an agent. */
  | {
      readonly type: 'managed';
      readonly kind: 'service' | 'secret';
      readonly id: string;
      readonly action: 'forward' | 'update' | 'stream';
    };

export interface Route {
  /** The address at the Docker Engine. Ids are replaced by those of the checked object. */
  readonly path: string;
  readonly query: string;
  /** The API version that the client asks for: 44 for `/v1.44/`. Undefined when it names none, or one that is too old. */
  readonly version?: number;
  readonly rule: Rule;
}

/** With an older API version, Docker silently ignores the dropped capabilities and the process limit of an agent. */
export const VERSION_MIN = 41;
const VERSION = /^\/v1\.(\d{1,3})(?=\/)/;
const ID = '([A-Za-z0-9][A-Za-z0-9_.-]{0,127})';
const SERVICE = new RegExp(`^/services/${ID}$`);
const SERVICE_UPDATE = new RegExp(`^/services/${ID}/update$`);
const SERVICE_LOGS = new RegExp(`^/services/${ID}/logs$`);
const SECRET = new RegExp(`^/secrets/${ID}$`);
const LISTS = new Set(['/_ping', '/version', '/services', '/tasks', '/nodes', '/networks', '/secrets']);
const QUERY_CHARACTERS_MAX = 4_096;

/** Undefined: the request is rejected. */
export function routeOf(method: string, address: string): Route | undefined {
  const at = address.indexOf('?');
  const path = (at === -1 ? address : address.slice(0, at)).replace(VERSION, '');
  const query = at === -1 ? '' : address.slice(at);
  if (query.length > QUERY_CHARACTERS_MAX) return undefined;
  const rule = ruleOf(method, path);
  const version = Number(VERSION.exec(address)?.[1]);
  return rule && { path, query, rule, ...(version >= VERSION_MIN && { version }) };
}

function ruleOf(method: string, path: string): Rule | undefined {
  if (method === 'GET') return readRule(path);
  if (method === 'POST') {
    if (path === '/services/create') return { type: 'create', kind: 'service' };
    if (path === '/secrets/create') return { type: 'create', kind: 'secret' };
    return managed('service', SERVICE_UPDATE.exec(path), 'update');
  }
  if (method !== 'DELETE') return undefined;
  return managed('service', SERVICE.exec(path), 'forward') ?? managed('secret', SECRET.exec(path), 'forward');
}

function readRule(path: string): Rule | undefined {
  if (LISTS.has(path)) return { type: 'read', isStream: false };
  if (path === '/events') return { type: 'read', isStream: true };
  return (
    managed('service', SERVICE_LOGS.exec(path), 'stream') ?? managed('service', SERVICE.exec(path), 'forward')
  );
}

function managed(
  kind: 'service' | 'secret',
  match: RegExpExecArray | null,
  action: 'forward' | 'update' | 'stream',
): Rule | undefined {
  const id = match?.[1];
  return id === undefined ? undefined : { type: 'managed', kind, id, action };
}
