import {
  type Ecosystem,
  type Folder,
  keysAt,
  type ProjectCheck,
  textAt,
  textsAt,
  valueAt,
} from '../project.ts';
import { versionInRange } from '../tool-needs.ts';
import { nodeLinters, splitTestScript } from './node-linters.ts';
import { choosePackageManager, type PackageManager } from './node-package-managers.ts';

const TEST_FILE = /(\.(test|spec)|\/(tests?|__tests__)\/[^/]+)\.[cm]?[jt]sx?$/;

export const node: Ecosystem = {
  reads: /^(package\.json|pnpm-lock\.yaml|\.yarnrc\.yml)$/,
  recognise(folder) {
    if (!folder.has('package.json')) return undefined;
    const manifest = folder.json('package.json');
    const isWorkspace = valueAt(manifest, 'workspaces') !== undefined || folder.has('pnpm-workspace.yaml');
    const dependencies = ['dependencies', 'devDependencies', 'optionalDependencies'].flatMap((kind) =>
      keysAt(manifest, kind).map((name) => textAt(manifest, kind, name) ?? ''),
    );
    const manager = choosePackageManager(folder, manifest);
    const checks = checksOf(folder, manager, isWorkspace);
    const needsInstall = isWorkspace || dependencies.length > 0 || manager.name !== 'npm';
    if (!needsInstall && checks.length === 0) return undefined;
    // A dependency on a folder of the repository is copied by the install.
    const key = dependencies.some((version) => version.startsWith('file:'))
      ? ['**']
      : [isWorkspace ? '**/package.json' : 'package.json', '.npmrc', ...manager.key];
    return {
      name: manager.name,
      evidence: manager.evidence,
      tools: [versionInRange('nodejs', textAt(manifest, 'engines', 'node'), folder.pathOf('package.json'))],
      toolsOfOwnInstall: manager.tools,
      install: needsInstall ? { steps: manager.install, key } : undefined,
      setup: needsInstall ? manager.setup : [],
      ownSetup:
        /\b(npm|pnpm|yarn|bun) +(ci|i|install|clean-install)\b|\byarn *($|[;&|]|--)|\bcorepack\b|node_modules(?!\/\.bin)/m,
      extension: '.js',
      members: listMembers(folder, manifest),
      checks,
      ...nodeLinters(manifest, manager, checks),
    };
  },
};

/** Without arguments, `node --test` searches all folders, and does not name the files that it runs. */
function listMembers(folder: Folder, manifest: unknown): string[] {
  if (/^node(?: --\S+)* --test(?: --\S+)*$/.test(textAt(manifest, 'scripts', 'test') ?? '')) return ['**'];
  return [
    ...textsAt(manifest, 'workspaces'),
    ...textsAt(manifest, 'workspaces', 'packages'),
    ...textsAt(folder.yaml('pnpm-workspace.yaml'), 'packages'),
  ];
}

function checksOf(folder: Folder, manager: PackageManager, isWorkspace: boolean): ProjectCheck[] {
  const manifest = folder.json('package.json');
  const name = ['test', 'test:ci', 'test:unit'].find((it) => runsTests(textAt(manifest, 'scripts', it)));
  const script = textAt(manifest, 'scripts', name ?? '') ?? '';
  let test: string;
  if (name !== undefined) {
    test = name === 'test' ? `${manager.name} test` : `${manager.name} run ${name}`;
  } else if (isWorkspace && folder.paths.some((path) => TEST_FILE.test(path))) {
    test = manager.testMembers;
  } else return [];
  // After the first failure, the other tests would have no result to compare with the base.
  const stopsEarly = /\b(mocha|jest)\b[^&|;]* (--bail|-b)( [^&|;]*)?$/.test(script);
  const run = stopsEarly ? `${test}${manager.name === 'npm' ? ' --' : ''} --no-bail` : test;
  const buildsItself = /\bbuild\b/.test(`${script} ${textAt(manifest, 'scripts', 'pretest') ?? ''}`);
  const needsBuild =
    textAt(manifest, 'scripts', 'build') !== undefined &&
    !buildsItself &&
    (isWorkspace || lacksEntry(folder, manifest));
  const build = `${manager.name} run build`;
  const tests = (name !== undefined && !stopsEarly && splitTestScript(manifest, manager, name)) || [
    { name: test, run },
  ];
  return [...(needsBuild ? [{ name: build, run: build }] : []), ...tests];
}

function runsTests(script: string | undefined): boolean {
  if (script === undefined) return false;
  const commands = script.replaceAll(/"[^"]*"|'[^']*'/g, '').split(/[&|;]+/);
  const isPlaceholder = commands.every((command) => /^(echo\b.*|exit \d+|true|:|)$/.test(command.trim()));
  return !isPlaceholder && !/--watch(All)?(?![\w=-])/.test(script);
}

/** Whether the package's entry point is a result of its build. Tests often import it. */
function lacksEntry(folder: Folder, manifest: unknown): boolean {
  const entries = JSON.stringify([valueAt(manifest, 'main'), valueAt(manifest, 'exports')]);
  const top = /"(?:\.\/)?([\w-]+)\/[^"]*\.[cm]?js"/.exec(entries)?.[1];
  return top !== undefined && !folder.paths.some((path) => path.startsWith(`${top}/`));
}
