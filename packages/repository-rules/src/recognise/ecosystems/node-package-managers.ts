import { type Folder, textAt } from '../project.ts';
import { anyVersion, type ToolNeed } from '../tool-needs.ts';

export interface PackageManager {
  readonly name: 'npm' | 'pnpm' | 'yarn';
  readonly evidence: string;
  readonly tools: readonly ToolNeed[];
  /** Runs no script of a package. */
  readonly install: readonly string[];
  readonly key: readonly string[];
  /** Runs the scripts that the install has left out. */
  readonly setup: readonly string[];
  readonly testMembers: string;
}

const TEST_MEMBERS = 'npm test --workspaces --if-present';

export function choosePackageManager(folder: Folder, manifest: unknown): PackageManager {
  const [, declared, version] =
    /^(npm|pnpm|yarn)@(\d+\.\d+\.\d+(?:-[\w.]+)?)/.exec(textAt(manifest, 'packageManager') ?? '') ?? [];
  const lock = folder.find('pnpm-lock.yaml', 'yarn.lock', 'pnpm-workspace.yaml');
  const name = declared ?? /^[a-z]+/.exec(lock ?? '')?.[0];
  const pinned =
    version ?? new RegExp(`^${name} +(\\d+\\.\\d+\\.\\d+)`, 'm').exec(folder.text('.tool-versions'))?.[1];
  if (name === 'pnpm') return pnpm(folder, pinned);
  return name === 'yarn' ? yarn(folder, pinned) : npm(folder, manifest);
}

/** The npm registry has every version of pnpm and yarn. conda-forge has few, each for one version of Node.js. */
function fetchManager(spec: string): string {
  return `npm install --global ${spec}`;
}

function npm(folder: Folder, manifest: unknown): PackageManager {
  const lock = folder.find('npm-shrinkwrap.json', 'package-lock.json');
  const scripts = ['prepublish', 'prepare'].filter((name) => textAt(manifest, 'scripts', name) !== undefined);
  return {
    name: 'npm',
    evidence: lock ?? 'package.json',
    tools: [],
    install: [`npm ${lock === undefined ? 'install --no-package-lock' : 'ci'} --ignore-scripts --no-audit`],
    key: [lock ?? 'package-lock.json'],
    setup: ['npm rebuild', ...scripts.map((name) => `npm run ${name}`)],
    testMembers: TEST_MEMBERS,
  };
}

function pnpm(folder: Folder, version: string | undefined): PackageManager {
  const hasLock = folder.has('pnpm-lock.yaml');
  const format = /^lockfileVersion: '?(\d)/m.exec(folder.text('pnpm-lock.yaml'))?.[1];
  const fitting = format === '5' ? '7' : format === '6' ? '8' : '10';
  return {
    name: 'pnpm',
    evidence: hasLock ? 'pnpm-lock.yaml' : 'package.json',
    tools: [anyVersion('pnpm')],
    install: [
      fetchManager(`pnpm@${version ?? fitting}`),
      `pnpm install ${hasLock ? '--frozen-lockfile' : '--no-lockfile'} --ignore-scripts`,
    ],
    key: ['pnpm-lock.yaml', 'pnpm-workspace.yaml', '.pnpmfile.cjs', 'patches/**'],
    setup: [`pnpm rebuild --pending${folder.has('pnpm-workspace.yaml') ? ' --recursive' : ''}`],
    testMembers: 'pnpm --recursive --no-bail test',
  };
}

function yarn(folder: Folder, declared: string | undefined): PackageManager {
  const settings = folder.text('.yarnrc.yml');
  const hasOwnCopy = /^yarnPath:/m.test(settings);
  const version =
    declared ?? /yarn-(\d+\.\d+\.\d+)/.exec(settings)?.[1] ?? (folder.has('.yarnrc.yml') ? '4' : '1');
  const major = Number.parseInt(version, 10);
  const common = {
    name: 'yarn',
    evidence: folder.find('yarn.lock') ?? 'package.json',
    tools: [{ ...anyVersion('yarn'), spec: `yarn=${hasOwnCopy ? 1 : major}` }],
  } as const;
  if (major === 1) {
    return {
      ...common,
      install: [fetchManager(`yarn@${version}`), 'yarn install --frozen-lockfile --ignore-scripts'],
      key: ['yarn.lock', '.yarnrc'],
      setup: ['yarn install --frozen-lockfile --prefer-offline'],
      testMembers: TEST_MEMBERS,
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
