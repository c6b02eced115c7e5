import { type HomeFacts, type PartialEcosystem, type VariableContext, type Variables } from '../ecosystem.ts';
import { JAVA_LINTER, OPENJDK } from './project.ts';
import { workflow } from './workflow.ts';

/** The certificates of the machine. A Java from conda-forge knows only its own. */
const TRUST_STORES = ['/etc/ssl/certs/java/cacerts', '/etc/pki/java/cacerts'];

/** What the build tools for Java, Kotlin and Scala share. */
export const jvm: PartialEcosystem = {
  name: 'Java',
  workflow,
  programs: [OPENJDK],
  source: { ending: /\.(?:java|kt|scala|groovy)$/, isCompiled: true },
  files: { settings: ['checkstyle*.xml', '*-wrapper.jar'], manifests: ['build.sbt'], ignored: ['*.class'] },
  commands: {
    // Projects bind their linters to `verify` and `check`.
    lints: (program, words) =>
      /^(\.\/)?(mvnw?|gradlew?)$/.test(program)
        ? words.some((word) => JAVA_LINTER.test(word) || word === 'verify' || word === 'check')
        : undefined,
  },
  machine: {
    toolchains: ['SDKMAN_DIR', 'JAVA_HOME', 'ANDROID_HOME', 'ANDROID_SDK_ROOT'],
    foldersInHome: { SDKMAN_DIR: '.sdkman' },
    mainProgram: 'java',
    etc: ['java*', 'pki/java'],
    installationSigns: ['lib/modules'],
  },
  home: { ...javaOptions('SBT_OPTS', 'ANT_OPTS'), toolchainVariable: 'JAVA_HOME' },
  output: {
    wrongVersion:
      /release version \d+ not supported|invalid (?:source|target) release|class file (?:major )?version \d/,
  },
  // Google's repository redirects to the last host.
  network: { registries: ['repo.maven.apache.org', 'repo1.maven.org', 'maven.google.com', 'dl.google.com'] },
};

/** Java ignores HOME and HTTPS_PROXY. So a build tool gets them as options in these variables, before those of the repository. */
export function javaOptions(...names: readonly string[]): Pick<HomeFacts, 'derive' | 'extended'> {
  const derive = ({ home, variables, activated, exists }: VariableContext): Variables => {
    const store = activated['JAVA_HOME'] === undefined ? undefined : TRUST_STORES.find(exists);
    const options = [
      ...proxyOptions(variables),
      ...(store === undefined ? [] : [`-Djavax.net.ssl.trustStore=${store}`]),
    ];
    // The script of Maven splits its options at each space. Java reports JAVA_TOOL_OPTIONS at each start, so it is the second choice.
    const [targets, first] = /\s/.test(home)
      ? [['JAVA_TOOL_OPTIONS'], `"-Duser.home=${home}"`]
      : [names, `-Duser.home=${home}`];
    return Object.fromEntries(
      targets.map((name) => [name, [first, ...options, variables[name] ?? ''].join(' ').trim()]),
    );
  };
  return { derive, extended: [...names, 'JAVA_TOOL_OPTIONS'] };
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
    // Maven 3.9 reads the first name, and 3.10 the second.
    '-Daether.connector.http.useSystemProperties=true',
    '-Daether.transport.apache.useSystemProperties=true',
  ];
}
