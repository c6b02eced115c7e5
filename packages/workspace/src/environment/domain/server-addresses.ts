/** Decides at which port and host name the tests of a checkout reach each server. */
import { chooseServer, type ServerKind } from '@whoosh/ecosystems/servers';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { type Variables } from './variables.ts';

const LOOPBACK = ['localhost', '127.0.0.1', '0.0.0.0', '[::1]', '::1'];
const HOST_VARIABLE = /(?:HOST(?:NAME)?|SERVER|ADDR(?:ESS)?)(?![a-z])/i;
const DATABASE_VARIABLE = /(?:^|_)(?:DB|DATABASE|SQL)_/i;
/** The end of a host or a port. In `postgres://db:1@localhost`, `db` is the user. */
const END = String.raw`(?![\w.-]|[^\s/;]*@)`;

export interface ServerAddress {
  /** Where the repository expects the server. */
  readonly port: number;
  /**
   * - `own`: the server listens there, because the run has a network of its own.
   * - `moved`: it gets a free port, and the variables say so.
   * - `shared`: the tests need this very port of a network that others use too.
   * - `taken`: they need it, and cannot have it.
   */
  readonly mode: 'own' | 'moved' | 'shared' | 'taken';
  /** A host name that the run cannot give to the server, and that neither a variable nor a command has. */
  readonly lostHost?: string;
}

interface Expected {
  readonly name: string;
  readonly kind: ServerKind;
  readonly port: number;
  readonly host: string | undefined;
}

type Plan = Pick<EnvironmentPlan, 'services' | 'env' | 'setup' | 'checks'>;

/** @param isFree undefined when the run shares its network. Otherwise it tells whether a server can listen on a port of that network */
export function placeServers(
  plan: Plan,
  isFree: ((port: number) => boolean) | undefined,
): { readonly addresses: ReadonlyMap<string, ServerAddress>; readonly env: Variables } {
  const servers = expectedServers(plan);
  const own = plan.services.filter(({ server }) => server === undefined);
  const commands = [plan.setup, ...plan.checks, ...own].map((step) => step?.run ?? '').join('\n');
  const addresses = new Map<string, ServerAddress>();
  let { env } = plan;
  // Of several servers with one port, the first is the one at localhost. So the others take their variables before it.
  for (const server of servers.toReversed()) {
    const { name, port, host } = server;
    const isFirst = servers.find((other) => other.port === port) === server;
    if (isFirst && isFree?.(port)) {
      addresses.set(name, { port, mode: 'own' });
      continue;
    }
    const hosts = [...(host === undefined ? [] : [host]), ...(isFirst ? LOOPBACK : [])];
    env = moveInVariables(env, server, hosts);
    const isMoved =
      [...Object.values(env), ...own.map(({ run }) => run)].some((text) => text.includes(`{${name}.port}`)) &&
      !hasHostWithoutPort(env, server, hosts) &&
      moveInText(commands, server, hosts) === commands &&
      !(isFirst && new RegExp(String.raw`(?<!\d)${port}\b`).test(commands));
    const mode = isMoved ? 'moved' : isFirst && isFree === undefined ? 'shared' : 'taken';
    addresses.set(name, { port, mode });
    if (host === undefined || isFree !== undefined) continue;
    const before = JSON.stringify([env, commands]);
    env = mapValues(env, (value, key) =>
      value === host && HOST_VARIABLE.test(key) ? 'localhost' : replaceHosts(value, [host]),
    );
    if (!isMoved && JSON.stringify([env, replaceHosts(commands, [host])]) === before)
      addresses.set(name, { port, mode, lostHost: host });
  }
  return { addresses, env };
}

export function serverHosts(plan: Pick<Plan, 'services'>): string[] {
  return expectedServers(plan).flatMap(({ host }) => host ?? []);
}

/** Returns the names that the servers have in a network of their own. */
export function hostsAndAliases(plan: Pick<Plan, 'services'>): string[] {
  const aliases = plan.services.flatMap(({ server }) => server?.alias?.split(':')[0] ?? []);
  return [...new Set([...serverHosts(plan), ...aliases])].filter((name) => name !== 'localhost');
}

/** Returns the beginning of a server's command that forwards the port of its alias. All names share one address, so that port must be unique. */
export function forwardAlias(plan: Pick<Plan, 'services'>, name: string): string {
  const ports = new Map(plan.services.map((it) => [it.name, Number(it.server?.alias?.split(':')[1])]));
  const port = ports.get(name);
  const all = [...ports.values(), ...expectedServers(plan).map((it) => it.port)];
  if (all.filter((it) => it === port).length !== 1) return '';
  const pipe = 'stream.pipeline(client, net.connect({port}, "127.0.0.1"), client, () => client.destroy())';
  return `{node} -e 'net.createServer((client) => ${pipe}).listen(${port})' &\n`;
}

/** Writes localhost where one of the names is certainly a host, as in `redis://cache`, `cache:6379`, `-h cache` and `DB_HOST=db`. */
export function replaceHosts(text: string, hosts: readonly string[]): string {
  const name = anyOf(hosts);
  const before = String.raw`://(?:[^\s/]*@)?|(?:\s-h ?|--host |(?:host(?:name)?|server)=)['"]?`;
  const pattern = String.raw`(?<=${before})${name}${END}|(?<![\w./-])${name}(?=:(?:\d{4,5}|\{[\w-]+\.port\})${END})`;
  return hosts.length === 0 ? text : text.replaceAll(new RegExp(pattern, 'gi'), 'localhost');
}

function expectedServers({ services }: Pick<Plan, 'services'>): Expected[] {
  return services.flatMap(({ name, server }) => {
    const kind = server && chooseServer(server.server)?.kind;
    const host = server?.host === 'localhost' ? undefined : server?.host;
    return kind === undefined ? [] : { name, kind, port: server?.port ?? kind.port, host };
  });
}

function moveInVariables(env: Variables, server: Expected, hosts: readonly string[]): Variables {
  return mapValues(env, (value, name) => {
    if (value !== String(server.port) || !/PORT/i.test(name)) return moveInText(value, server, hosts);
    const host = Object.entries(env).find(([other]) => other !== name && arePair(other, name))?.[1];
    return hosts.includes(host ?? 'localhost') ? `{${server.name}.port}` : value;
  });
}

/** Handles `localhost:5432`, `host=localhost port=5432`, and a URL that leaves out the usual port. */
function moveInText(text: string, { name, kind, port }: Expected, hosts: readonly string[]): string {
  const [host, moved] = [anyOf(hosts), `{${name}.port}`];
  const keyword = /\b(?:host|server)=([^\s;&]+)/i.exec(text)?.[1] ?? 'localhost';
  return text
    .replaceAll(new RegExp(String.raw`(?<=(?<![\w.-])${host}:)${port}${END}`, 'g'), moved)
    .replaceAll(new RegExp(String.raw`(?<=\bport=)${port}\b`, 'gi'), (same) =>
      hosts.includes(keyword) ? moved : same,
    )
    .replaceAll(
      new RegExp(String.raw`([\w+]{1,40})://(?:[^\s/]*@)?${host}(?!:)${END}`, 'g'),
      (url, scheme: string) => (port === kind.port && kind.words.test(scheme) ? `${url}:${moved}` : url),
    );
}

/** With `DB_HOST` and no `DB_PORT`, the code has the port. */
function hasHostWithoutPort(env: Variables, { kind }: Expected, hosts: readonly string[]): boolean {
  const isAbout = (name: string) =>
    kind.words.test(name) || (kind.settings.includes('database') && DATABASE_VARIABLE.test(name));
  const names = Object.keys({ ...env, ...kind.clientVariables?.({ server: '' }, { port: 0, data: '' }) });
  return Object.entries(env).some(
    ([name, value]) =>
      hosts.includes(value) &&
      HOST_VARIABLE.test(name) &&
      isAbout(name) &&
      !names.some((other) => arePair(name, other)),
  );
}

function arePair(hostVariable: string, portVariable: string): boolean {
  const last = new RegExp(`(.*)${HOST_VARIABLE.source}`, 'i');
  return hostVariable.replace(last, '$1PORT').toUpperCase() === portVariable.toUpperCase();
}

function anyOf(texts: readonly string[]): string {
  return texts.length === 0 ? '(?!)' : `(?:${texts.map((text) => RegExp.escape(text)).join('|')})`;
}

function mapValues(env: Variables, change: (value: string, name: string) => string): Variables {
  return Object.fromEntries(Object.entries(env).map(([name, value]) => [name, change(value, name)]));
}
