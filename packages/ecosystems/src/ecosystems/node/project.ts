import { simpleCommands } from '../../shell/read-script.ts';
import { keysAt, textAt, valueAt } from '../common/parsed-data.ts';
import { anyPattern, isListedFolder } from '../common/patterns.ts';
import { type Folder, type LintRules, type Project, type ProjectCheck } from '../common/project.ts';
import { versionInRange } from '../common/tool-needs.ts';
import { type Recogniser } from '../ecosystem.ts';
import { nodeLinters, splitTestScript } from './linters.ts';
import { managerNames, type PackageManager } from './package-manager.ts';
import { NODEJS } from './versions.ts';
import {
  checksOfSharedRunner,
  checksWithoutScript,
  RUNNER_SETTINGS,
  runsMember,
  workspaceGlobs,
} from './workspace.ts';

/** Matches `a.test.ts` and `core/tests/a.js`. */
const TEST_FILE = /(\.(test|spec)|\/(tests?|__tests__)\/[^/]+)\.[cm]?[jt]sx?$/;
/** Without arguments, `node --test` searches all folders, and does not name the files that it runs. */
const SEARCHES_ALL = /^node(?: --\S+)* --test(?: --\S+)*$/;

/**
 * Makes the recogniser of a package manager for package.json.
 *
 * @param describe returns undefined when the project uses another package manager
 * @param reads the further files whose texts `describe` reads
 */
export function packageJsonRecogniser(
  describe: (folder: Folder) => PackageManager | undefined,
  reads?: RegExp,
): Recogniser {
  const marker = /^package\.json$/;
  return {
    marker,
    reads: anyPattern([marker, new RegExp(`^${anyPattern(RUNNER_SETTINGS).source}$`), reads]),
    recognise(folder, lint) {
      const manager = folder.has('package.json') ? describe(folder) : undefined;
      return manager && describeProject(folder, manager, lint);
    },
  };
}

function describeProject(folder: Folder, manager: PackageManager, lint: LintRules): Project | undefined {
  const manifest = folder.json('package.json');
  const isWorkspace = valueAt(manifest, 'workspaces') !== undefined || folder.has('pnpm-workspace.yaml');
  const dependencies = ['dependencies', 'devDependencies', 'optionalDependencies'].flatMap((kind) =>
    keysAt(manifest, kind).map((name) => textAt(manifest, kind, name) ?? ''),
  );
  const checks = checksOf(folder, manager, lint, isWorkspace);
  const needsInstall = isWorkspace || dependencies.length > 0 || manager.name !== 'npm';
  if (!needsInstall && checks.length === 0) return undefined;
  // A dependency on a folder of the repository is copied by the install.
  const key = dependencies.some((version) => version.startsWith('file:'))
    ? ['**']
    : [isWorkspace ? '**/package.json' : 'package.json', '.npmrc', ...manager.key];
  const nodejs = versionInRange(NODEJS, textAt(manifest, 'engines', 'node'), folder.pathOf('package.json'));
  return {
    evidence: manager.evidence,
    tools: manager.runtime ? [nodejs, manager.runtime] : [nodejs],
    toolsOfOwnInstall: manager.tools ?? [],
    install: needsInstall ? { steps: manager.install, key } : undefined,
    setup: needsInstall ? manager.setup : [],
    // A setup such as `pnpm install`, a bare `yarn` or `cp -r /opt/node_modules .` installs by itself.
    ownSetup: new RegExp(
      String.raw`\b${managerNames(manager.name)} +(ci|i|install|clean-install)\b|\byarn *($|[;&|]|--)|\bcorepack\b|node_modules(?!\/\.bin)`,
      'm',
    ),
    extension: '.js',
    members: SEARCHES_ALL.test(textAt(manifest, 'scripts', 'test') ?? '') ? ['**'] : workspaceGlobs(folder),
    memberChecks(member, path) {
      if (!isListedFolder(path, workspaceGlobs(folder))) return undefined;
      if (checks.some(({ run }) => runsMember(folder, run, member, path))) return [];
      const own = checksOf(member, manager, lint, false);
      const hasTestFiles = member.paths.some((file) => TEST_FILE.test(`/${file}`));
      return own.length === 0 && hasTestFiles ? checksWithoutScript(folder, member, manager) : own;
    },
    checks: checks.map((check) => ({ ...check, file: folder.pathOf('package.json') })),
    ...nodeLinters(folder, manager, lint, checks),
  };
}

/** Without such a member, the command for all members would pass and run nothing. A manifest that is not read can have the script. */
function hasTestedMember(folder: Folder): boolean {
  const globs = workspaceGlobs(folder);
  return folder.paths.some(
    (path) =>
      path.endsWith('/package.json') &&
      isListedFolder(path.slice(0, path.lastIndexOf('/')), globs) &&
      (folder.text(path) === '' || runsTests(textAt(folder.json(path), 'scripts', 'test'))),
  );
}

function checksOf(
  folder: Folder,
  manager: PackageManager,
  lint: LintRules,
  isWorkspace: boolean,
): ProjectCheck[] {
  const manifest = folder.json('package.json');
  const name = ['test', 'test:ci', 'test:unit'].find((it) => runsTests(textAt(manifest, 'scripts', it)));
  const script = textAt(manifest, 'scripts', name ?? '') ?? '';
  const hasTestFiles = folder.paths.some((path) => TEST_FILE.test(path));
  let test: string;
  if (name !== undefined) {
    test = name === 'test' && !manager.ownRunner ? `${manager.name} test` : `${manager.name} run ${name}`;
  } else if (isWorkspace && hasTestFiles && hasTestedMember(folder)) {
    test = manager.testMembers ?? 'npm test --workspaces --if-present';
  } else if (manager.ownRunner !== undefined && hasTestFiles) {
    test = manager.ownRunner;
  } else return isWorkspace && hasTestFiles ? checksOfSharedRunner(folder, manager) : [];
  // After the first failure, the other tests would have no result to compare with the base.
  const stopsEarly = /\b(mocha|jest)\b[^&|;]* (--bail|-b)( [^&|;]*)?$/.test(script);
  const run = stopsEarly ? `${test}${manager.beforeOptions ?? ''} --no-bail` : test;
  const buildsItself = /\bbuild\b/.test(`${script} ${textAt(manifest, 'scripts', 'pretest') ?? ''}`);
  const needsBuild =
    textAt(manifest, 'scripts', 'build') !== undefined &&
    !buildsItself &&
    (isWorkspace || lacksEntry(folder, manifest));
  const build = `${manager.name} run build`;
  const parts = name === undefined || stopsEarly ? undefined : splitTestScript(manifest, manager, lint, name);
  return [...(needsBuild ? [{ name: build, run: build }] : []), ...(parts ?? [{ name: test, run }])];
}

function runsTests(script: string | undefined): boolean {
  if (script === undefined) return false;
  const isPlaceholder = simpleCommands(script).every((it) => /^(echo\b.*|exit \d+|true|:)$/s.test(it));
  return !isPlaceholder && !/--watch(All)?(?![\w=-])/.test(script);
}

/** Whether the package's entry point is a result of its build. Tests often import it. */
function lacksEntry(folder: Folder, manifest: unknown): boolean {
  const entries = JSON.stringify([valueAt(manifest, 'main'), valueAt(manifest, 'exports')]);
  const top = /"(?:\.\/)?([\w-]+)\/[^"]*\.[cm]?js"/.exec(entries)?.[1];
  return top !== undefined && !folder.paths.some((path) => path.startsWith(`${top}/`));
}
