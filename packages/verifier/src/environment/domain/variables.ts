import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { resolvePath } from '@whoosh/stdx';

export type Variables = Readonly<Record<string, string>>;

/** What an activated prefix of conda-forge adds to the environment. */
export interface Activation {
  readonly variables: Variables;
  readonly path: readonly string[];
}

export interface VariableSources {
  readonly checkout: string;
  readonly home: string;
  /** The variables of the machine and of the profile. */
  readonly base: Variables;
  readonly tools: Activation | undefined;
  readonly plan: Pick<EnvironmentPlan, 'env' | 'path' | 'secrets'>;
  /** The values of `{NAME.port}` and `{NAME.data}`. */
  readonly services: Variables;
  readonly git: Variables;
  /** The certificates of the machine. A Java from conda-forge knows only its own. */
  readonly javaTrustStore: string | undefined;
}

const SERVICE_VALUE = /\{[\w-]+\.(?:port|data)\}/;
/** The whole environment of the commands in a checkout. */
export function workspaceVariables(sources: VariableSources): Variables {
  const { checkout, home, base, tools, plan, services, git } = sources;
  const values = { checkout, home, ...services };
  // A trusted install has no services.
  const env = Object.entries(plan.env)
    .filter(
      ([, value]) => Object.keys(services).length > 0 || !SERVICE_VALUE.test(value) || value.includes('${'),
    )
    .map(([name, value]): [string, string] => [name, fillPlaceholders(value, values)]);
  const path = [
    ...plan.path.map((folder) => resolvePath(checkout, fillPlaceholders(folder, values))),
    ...['.local/bin', '.cargo/bin', 'go/bin'].map((folder) => `${home}/${folder}`),
    ...(tools?.path ?? []),
    ...(base['PATH'] ? [base['PATH']] : []),
  ];
  const merged = {
    // Yarn and pnpm refuse an .npmrc that names a missing variable.
    ...Object.fromEntries(plan.secrets.map((name) => [name, ''])),
    ...base,
    ...tools?.variables,
    ...installFolders(home),
    ...Object.fromEntries(env),
  };
  return { ...merged, ...javaOptions(merged, sources), ...git, HOME: home, PATH: path.join(':') };
}

/** Replaces `{name}` and `{service.name}`. `${name}` belongs to the shell. */
export function fillPlaceholders(text: string, values: Variables): string {
  return text.replaceAll(/(?<!\$)\{([\w.-]+)\}/g, (whole, name: string) =>
    Object.hasOwn(values, name) ? (values[name] ?? whole) : whole,
  );
}

/** Global installs go into the home folder, because other tasks use the same tools. This also holds when an agent has the operator's HOME. */
function installFolders(home: string): Variables {
  return {
    NPM_CONFIG_PREFIX: `${home}/.local`,
    PNPM_HOME: `${home}/.local/bin`,
    PYTHONUSERBASE: `${home}/.local`,
    GEM_HOME: `${home}/.local`,
    CARGO_HOME: `${home}/.cargo`,
    CARGO_INSTALL_ROOT: `${home}/.cargo`,
    GOPATH: `${home}/go`,
    GOBIN: `${home}/go/bin`,
    GRADLE_USER_HOME: `${home}/.gradle`,
    MAVEN_USER_HOME: `${home}/.m2`,
  };
}

/** Java ignores HOME and HTTPS_PROXY. */
function javaOptions(variables: Variables, { home, tools, javaTrustStore }: VariableSources): Variables {
  const hasOwnJava = tools?.variables['JAVA_HOME'] !== undefined && javaTrustStore !== undefined;
  const options = [
    ...proxyOptions(variables),
    ...(hasOwnJava ? [`-Djavax.net.ssl.trustStore=${javaTrustStore}`] : []),
  ];
  const before = (name: string, added: readonly string[]) => ({
    [name]: [...added, variables[name] ?? ''].join(' ').trim(),
  });
  // The script of Maven splits its options at each space. Java reports JAVA_TOOL_OPTIONS at each start, so it is the second choice.
  if (/\s/.test(home)) return before('JAVA_TOOL_OPTIONS', [`"-Duser.home=${home}"`, ...options]);
  const all = [`-Duser.home=${home}`, ...options];
  return { ...before('MAVEN_OPTS', all), ...before('GRADLE_OPTS', all) };
}

function proxyOptions(variables: Variables): string[] {
  const proxy = URL.parse(variables['https_proxy'] ?? variables['HTTPS_PROXY'] ?? '');
  if (proxy === null || proxy.hostname === '') return [];
  const direct = (variables['no_proxy'] ?? '')
    .split(',')
    .map((host) => host.trim().replace(/^\./, '*.'))
    .filter((host) => /^[\w*.-]+$/.test(host));
  return [
    ...['http', 'https'].flatMap((scheme) => [
      `-D${scheme}.proxyHost=${proxy.hostname}`,
      `-D${scheme}.proxyPort=${proxy.port || '80'}`,
    ]),
    ...(direct.length === 0 ? [] : [`-Dhttp.nonProxyHosts=${direct.join('|')}`]),
    '-Daether.connector.http.useSystemProperties=true',
  ];
}
