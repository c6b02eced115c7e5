/**
 * The settings of a dev run. They also tell which servers the user provides (NATS, PostgreSQL, Gitea); the run starts
 * the others.
 */
import { PORT_MAX } from '@whoosh/lifecycle/config';
import { stateDirectory } from '@whoosh/servers/paths';
import { parseSwitch } from '@whoosh/stdx';

export type Env = Readonly<Record<string, string | undefined>>;

export interface DevSettings {
  /** Everything the run writes is below it. */
  readonly directory: string;
  /** Database, messages and beat of this run: `directory`, or a folder in it. */
  readonly dataDirectory: string;
  readonly gatewayHost: string;
  readonly gatewayPort: number;
  readonly natsServers: number;
  /** Where the first one listens, if the operator has chosen it. */
  readonly natsListen?: { readonly host: string; readonly port: number };
  /** The number of pulses for new data. Stored data keeps its number, unless `DEV_PULSES` is set. */
  readonly pulses: number;
  /** All services share one process. */
  readonly isOneProcess: boolean;
  readonly agents: number;
  readonly tempoBpm: number;
  readonly barLength: number;
  readonly cluster: string;
  readonly external: {
    readonly nats: string | undefined;
    readonly database: boolean;
    readonly gitea: string | undefined;
  };
  /** Starts a Gitea server with sample repositories. Otherwise the environment or an administrator connects a Gitea server. */
  readonly hasSample: boolean;
  /** WHOOSH does real work for a team. It registers webhooks only at an address that the settings name. */
  readonly isForTeam?: boolean;
  /** Returns the address that the services use in place of Gitea's own. Tests put a proxy there. */
  readonly reachGitea?: (url: string) => Promise<string>;
  /** The user's environment. Its values have priority over the defaults of the run. */
  readonly env: Env;
}

const databaseNames = ['WHOOSH_DATABASE_URL', 'WHOOSH_DATABASE_URL_FILE', 'WHOOSH_DATABASE_HOST'];
const numberMax = 1_000;
export const DEFAULTS = { pulses: 3, isOneProcess: false, tempoBpm: 120 };

/** Lists all invalid settings at once, by name. */
export class DevSettingsError extends Error {
  override readonly name = 'DevSettingsError';
}

export function readDevSettings(
  env: Env,
  defaults: Pick<DevSettings, keyof typeof DEFAULTS> = DEFAULTS,
): DevSettings {
  const problems: string[] = [];
  const whole = (name: string, otherwise: number, max = numberMax): number => {
    const text = env[name];
    if (text === undefined || text === '') return otherwise;
    const value = Number(text);
    if (!Number.isInteger(value) || value < 0 || value > max)
      problems.push(`${name} is a whole number from 0 to ${max}`);
    return value;
  };
  const listen = nonEmpty(env['WHOOSH_SERVER_LISTEN_ADDR']) ?? '127.0.0.1:8080';
  const [, host = '', port = 'none'] = /^(.*):(\d{1,5})$/.exec(listen) ?? [];
  const gatewayPort = Number(port);
  if (Number.isNaN(gatewayPort))
    problems.push('WHOOSH_SERVER_LISTEN_ADDR ends with a port, as in 127.0.0.1:8080');
  const [, natsHost, natsPort] = /^([\w.-]+):([1-9]\d*)$/.exec(env['NATS_LISTEN_ADDR'] ?? '') ?? [];
  if (env['NATS_LISTEN_ADDR'] && !(Number(natsPort) <= PORT_MAX))
    problems.push('NATS_LISTEN_ADDR is a host and a port, as in 0.0.0.0:4222');
  const wantsSample = parseSwitch(env['DEV_SAMPLE'] || 'true');
  if (wantsSample === undefined) problems.push('DEV_SAMPLE is true or false');
  const isOneProcess = parseSwitch(env['DEV_ONE_PROCESS'] || String(defaults.isOneProcess));
  if (isOneProcess === undefined) problems.push('DEV_ONE_PROCESS is true or false');
  const hasSample = wantsSample === true && nonEmpty(env['WHOOSH_GITEA_BASE_URL']) === undefined;
  const directory = nonEmpty(env['DEV_DIRECTORY']) ?? stateDirectory;
  const settings: DevSettings = {
    directory,
    dataDirectory: directory,
    // An address that is only a port means every interface elsewhere; a dev run stays on this machine.
    gatewayHost: host === '' ? '127.0.0.1' : host,
    gatewayPort,
    natsServers: Math.max(1, whole('DEV_NATS_SERVERS', 1, 5)),
    ...(natsHost && { natsListen: { host: natsHost, port: Number(natsPort) } }),
    pulses: whole('DEV_PULSES', defaults.pulses, 5),
    isOneProcess: isOneProcess === true,
    // Simulated agents would hide the user's own.
    agents: whole('DEV_AGENTS', hasSample ? 8 : 0),
    tempoBpm: whole('BACKBEAT_TEMPO_BPM', defaults.tempoBpm),
    barLength: whole('BACKBEAT_BAR_LENGTH', 4, 10_000),
    cluster: nonEmpty(env['BACKBEAT_CLUSTER']) ?? nonEmpty(env['WHOOSH_BACKBEAT_CLUSTER_ID']) ?? 'whoosh-dev',
    external: {
      nats: nonEmpty(env['WHOOSH_BACKBEAT_NATS_URL']) ?? nonEmpty(env['NATS_URL']),
      database: databaseNames.some((name) => nonEmpty(env[name]) !== undefined),
      gitea: nonEmpty(env['WHOOSH_GITEA_BASE_URL']),
    },
    hasSample,
    env,
  };
  if (settings.external.gitea !== undefined && !given(env, 'WHOOSH_GITEA_TOKEN')) {
    problems.push('WHOOSH_GITEA_BASE_URL needs WHOOSH_GITEA_TOKEN or WHOOSH_GITEA_TOKEN_FILE');
  }
  if (problems.length > 0) throw new DevSettingsError(problems.join('\n'));
  return settings;
}

/** The address at which programs of this machine reach the gateway. */
export function gatewayUrl({ gatewayHost: host }: Pick<DevSettings, 'gatewayHost'>, port: number): string {
  return `http://${host === '0.0.0.0' || host === '[::]' ? '127.0.0.1' : host}:${port}`;
}

/** True when the variable or its `_FILE` form has a value. */
export function given(env: Env, name: string): boolean {
  return nonEmpty(env[name]) !== undefined || nonEmpty(env[`${name}_FILE`]) !== undefined;
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === undefined || text === '' ? undefined : text;
}
