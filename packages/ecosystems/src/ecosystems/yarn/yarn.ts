import { type Folder } from '../common/project.ts';
import { anyVersion, type Program } from '../common/tool-needs.ts';
import { type Ecosystem, type VariableContext, type Variables } from '../ecosystem.ts';
import { node } from '../node/node.ts';
import { fetchManager, managerVersion, type PackageManager, usesManager } from '../node/package-manager.ts';
import { packageJsonRecogniser } from '../node/project.ts';

const OWN_ADDRESSES = ['127.0.0.1', '0.0.0.0'];

const YARN: Program = { name: 'yarn', version: 'yarn --version', lineLength: 1, isFetchedByInstall: true };

export const yarn: Ecosystem = {
  name: 'yarn',
  basedOn: node,
  programs: [YARN],
  recogniser: packageJsonRecogniser(describeYarn, /^\.yarnrc\.yml$/),
  files: { locks: ['yarn.lock'], ignored: ['**/.yarn/install-state.gz'], cacheFolders: ['.yarn'] },
  commands: { launcher: /yarn exec/, programRunners: ['yarn'] },
  machine: { variables: ['YARN_REGISTRY', 'YARN_NPM_REGISTRY_SERVER'] },
  home: { derive: proxySettings },
  output: {
    prefix: /➤ YN\d+:/,
    noise: /info Visit https:/,
    wrongVersion: /The engine "\w+" is incompatible/,
    needsLogin: /YN00(?:33|41)/,
    unknownPackage: /Couldn't find package/,
  },
  // Corepack downloads Yarn 2 and later from the second host.
  network: { registries: ['registry.yarnpkg.com', 'repo.yarnpkg.com'] },
};

/**
 * Yarn 2 and later ignore HTTPS_PROXY, and have no variable for exceptions. So Yarn gets the proxy only when no exception can be the registry of
 * a company, such as `.corp.example`. That is always so in a sandbox.
 */
function proxySettings({ variables }: VariableContext): Variables {
  const read = (name: string): string | undefined => variables[name.toLowerCase()] ?? variables[name];
  const exceptions = read('NO_PROXY')?.split(/[ ,]+/) ?? [];
  const registry = URL.parse(variables['YARN_NPM_REGISTRY_SERVER'] ?? '')?.hostname;
  if (exceptions.some((host) => host === registry || (/[.*]/.test(host) && !OWN_ADDRESSES.includes(host))))
    return {};
  return Object.fromEntries(
    ['HTTP_PROXY', 'HTTPS_PROXY'].flatMap((name) => {
      const proxy = read(name);
      return proxy?.includes('://') ? [[`YARN_${name}`, variables[`YARN_${name}`] ?? proxy]] : [];
    }),
  );
}

function describeYarn(folder: Folder): PackageManager | undefined {
  if (!usesManager(folder, 'yarn', folder.has('yarn.lock'))) return undefined;
  const declared = managerVersion(folder, 'yarn');
  const settings = folder.text('.yarnrc.yml');
  const hasOwnCopy = /^yarnPath:/m.test(settings);
  const version =
    declared ?? /yarn-(\d+\.\d+\.\d+)/.exec(settings)?.[1] ?? (folder.has('.yarnrc.yml') ? '4' : '1');
  const major = Number.parseInt(version, 10);
  const common = {
    name: 'yarn',
    exec: 'yarn run',
    evidence: folder.find('yarn.lock') ?? 'package.json',
    tools: [{ ...anyVersion(YARN), spec: `yarn=${hasOwnCopy ? 1 : major}` }],
  } as const;
  if (major === 1) {
    // Yarn 1 alone refuses the whole install when any dependency names a newer Node. The other managers only warn.
    const install = 'yarn install --frozen-lockfile --ignore-engines';
    return {
      ...common,
      install: [fetchManager(`yarn@${version}`), `${install} --ignore-scripts`],
      key: ['yarn.lock', '.yarnrc'],
      setup: [`${install} --prefer-offline`],
    };
  }
  return {
    ...common,
    install: [
      // Yarn 1 starts the copy that the repository contains.
      fetchManager(hasOwnCopy ? 'yarn@1' : `@yarnpkg/cli-dist@${version}`),
      `yarn install ${major === 2 ? '--skip-builds' : '--mode=skip-build'}`,
    ],
    key: ['yarn.lock', '.yarnrc.yml', '.yarn/patches/**', '.yarn/plugins/**', '.yarn/releases/**'],
    setup: ['yarn install'],
    testMembers: 'yarn workspaces foreach --all run test',
  };
}
