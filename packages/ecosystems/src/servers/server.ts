import { quote } from '../ecosystems/common/shell.ts';

export type Variables = Readonly<Record<string, string>>;

/** No text has a control character. */
export interface ServerSettings {
  /** The kind and, after a colon, its version, such as `postgres:16`. */
  readonly server: string;
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
  readonly root_password?: string | undefined;
  readonly replica_set?: string | undefined;
}
export type Setting = Exclude<keyof ServerSettings, 'server'>;

export interface ContainerSettings extends Omit<ServerSettings, 'server'> {
  readonly port?: string | undefined;
}

/** In the shell lines, `{port}` is the port, `{data}` an empty folder, and `{node}` the program that runs WHOOSH. */
export interface ServerCommands {
  readonly run: string;
  /** This line is repeated until it succeeds. */
  readonly ready: string;
}

/** Here `{data}` has the files of a server, and `run` starts it on them. */
export interface RestartCommands extends ServerCommands {
  /** Fails when a restart from a copy of `{data}` would lose something, such as the connection of a client. */
  readonly check: string;
  /** Writes all data to `{data}`, and stops the server. */
  readonly stop: string;
}

export interface ServerKind {
  /** The first name is the usual one. */
  readonly names: readonly [string, ...string[]];
  /** The product that really runs. */
  readonly title: string;
  /** The product that was asked for, when conda-forge lacks it. */
  readonly replaces?: string;
  readonly port: number;
  /** The release lines at conda-forge, oldest first. */
  readonly versions: readonly string[];
  readonly defaultVersion: string;
  readonly settings: readonly Setting[];
  /** Matches the schemes of its URLs, and the names of variables that belong to it. */
  readonly words: RegExp;
  /** The client programs for `PATH`, each with the program and the options that it runs. */
  readonly clients: Variables;
  /** Matches the name of an image without its tag. */
  readonly images: RegExp;
  packages(version: string): string[];
  commands(settings: ServerSettings, version: string): ServerCommands;
  /** Without it, the data cannot be saved and restored. */
  restart?(settings: ServerSettings): RestartCommands;
  /** The variables with which client libraries find the server by default. */
  clientVariables?(settings: ServerSettings, place: { port: number; data: string }): Variables;
  /** @param option returns the value of an option of the container's command */
  readContainer(
    env: Variables,
    option: (name: string) => string | undefined,
    image: string,
  ): ContainerSettings;
  /** A client that runs the SQL on its input in the first database. */
  sqlClient?(settings: ServerSettings): string;
  /** Without it, a tag begins with the version. */
  readonly versionInTag?: RegExp;
}

/** Makes one word for the shell, in which a text such as `{port}` is no placeholder. */
export function literal(text: string): string {
  return quote(text).replaceAll('{', "{''");
}

export function printLines(lines: readonly string[]): string {
  return `printf '%s\\n' ${lines.map(literal).join(' ')}`;
}

/** Expands to the text where loopback has an IPv6 address. Most servers end when they cannot bind an address. */
export function withIpv6(text: string): string {
  return `$(if [ ! -d /proc/net ] || grep -qs '^0*1 ' /proc/net/if_inet6; then echo '${text}'; fi)`;
}

export function sameNames(programs: string): Variables {
  return Object.fromEntries(programs.split(' ').map((name) => [name, name]));
}

/** Images take an empty variable for a missing one. */
export function firstValue(
  env: Variables,
  prefixes: readonly string[],
  ...names: string[]
): string | undefined {
  return prefixes.flatMap((prefix) => names.map((name) => env[`${prefix}_${name}`])).find(Boolean);
}
