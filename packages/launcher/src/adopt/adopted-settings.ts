/** The settings with which a stack behaves as `whoosh up` did, and what a container cannot have. */
import { type AgentProfile } from '@whoosh/agent-profiles';
import { KNOWN_AGENT_NAMES } from '@whoosh/agent-profiles/read';
import { parseEnvFile } from '@whoosh/lifecycle/config';
import { packagesOf } from '@whoosh/servers';
import { type DevSettings, gatewayUrl } from '../run/dev-settings.ts';
import { allowedOrigins, webhookUrl } from '../run/process-table.ts';
import { isLoopback } from '../up/domain/addresses.ts';
import { changeableNames } from '../up/domain/layers.ts';
import { programOf } from '../up/questions/agent.ts';

type Profile = Pick<AgentProfile, 'id' | 'command' | 'login'>;

/** The addresses that services connect to. */
const SERVER = /^WHOOSH_(?:\w+_BASE_URL|COMPOSER_LLM_URL|SLURP_URL|KACHING_URL|DATABASE_HOST)$/;

/**
 * What `whoosh up` sets by itself, where a stack has another default.
 * @param programs those of the coding agents
 */
export function impliedSettings(settings: DevSettings, programs: readonly string[]): Record<string, string> {
  const gateway = gatewayUrl(settings, settings.gatewayPort);
  return {
    STACK_SAMPLE: 'false',
    STACK_PORT: String(settings.gatewayPort),
    AGENT_PACKAGES: [...new Set(programs.flatMap(npmPackagesOf))].join(' '),
    // The stored BarReports belong to this cluster.
    WHOOSH_BACKBEAT_CLUSTER_ID: settings.cluster,
    BACKBEAT_TEMPO_BPM: String(settings.tempoBpm),
    BACKBEAT_BAR_LENGTH: String(settings.barLength),
    WHOOSH_GITEA_ACCEPT_OWN_LABELS: 'true',
    WHOOSH_SIGN_IN_DEFAULT_URL: gateway,
    WHOOSH_SERVER_ALLOWED_ORIGINS: allowedOrigins(settings, gateway),
    ...webhookUrl(settings, gateway),
    // Otherwise the first keys and budgets would replace those that an administrator has stored since.
    WHOOSH_CHANGEABLE: changeableNames({}, false).join(','),
  };
}

function npmPackagesOf(program: string): readonly string[] {
  const agent = KNOWN_AGENT_NAMES.find((name) => programOf(name) === program) ?? '';
  return (packagesOf(agent) ?? []).filter((name) => !name.includes('=='));
}

/** One sentence for each thing that the operator must change or check before the deployment. */
export function adoptionWarnings({ env, gatewayHost }: DevSettings, profiles: readonly Profile[]): string[] {
  const local = Object.entries(env).filter(
    ([name, value = '']) => SERVER.test(name) && isLoopback(URL.parse(value)?.hostname ?? value),
  );
  return [
    ...local.map(
      ([name]) =>
        `${name} names localhost, which a container does not reach. Give it another address of this machine.`,
    ),
    ...profiles.flatMap(({ id, command: [program = ''], login }) => [
      login === 'operator' &&
        `The agent ${id} uses your own login. In a stack, it needs a key and the login \`relay\`.`,
      !program.startsWith('{') &&
        npmPackagesOf(program).length === 0 &&
        `The agent ${id} starts ${program}. If the image lacks what it needs, set AGENT_PACKAGES or WHOOSH_AGENT_IMAGE.`,
    ]),
    env['NODE_EXTRA_CA_CERTS'] &&
      'Containers do not get NODE_EXTRA_CA_CERTS. If they need it, put the certificate into a NODE_IMAGE.',
    isLoopback(gatewayHost) &&
      'WHOOSH has listened on this machine only. A stack opens its port to the network.',
    isLoopback(gatewayHost) &&
      env['WHOOSH_PUBLIC_URL'] &&
      'Name your proxy in WHOOSH_SERVER_TRUSTED_PROXIES, with the address that containers see.',
  ].flatMap((warning) => warning || []);
}

/** A line of a settings file that is read as exactly this value. */
export function settingLine(name: string, value: string): string {
  const line = ['', "'", '`', '"']
    .map((quote) => `${name}=${quote}${value}${quote}`)
    .find((text) => {
      const { values, problems, warnings } = parseEnvFile(text, '');
      return values[name] === value && problems.length + warnings.length === 0;
    });
  if (line !== undefined) return line;
  throw new Error(`${name} has all three kinds of quotes. Put a simpler value into the settings file first.`);
}
