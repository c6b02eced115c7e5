import { keysAt, textAt } from '../common/parsed-data.ts';
import { type Folder } from '../common/project.ts';
import { quote } from '../common/shell.ts';
import {
  type CommandContext,
  type CommandTranslation,
  type InnerScripts,
  setupAction,
  type WorkflowFacts,
} from '../common/workflow.ts';
import { dependencyNames, fetchManager } from './package-manager.ts';

/** Matches `npm ci --legacy-peer-deps` and a bare `yarn`, but not `npm install jest`. */
const INSTALL =
  /^(?:(?:npm|pnpm|yarn|bun) (?:ci|i|install|clean-install)|yarn(?! -+v))(?: --(?:cache|cache-folder|store-dir|loglevel|include|omit) \S+| -\S+(?: \d+)?)*$/;
/** Such a folder belongs to the machine of CI. */
const CACHE_OPTION = / --(?:cache|cache-folder|store-dir)[ =]\/\S*/;
const MANIFESTS_MAX = 50;
const GLOBAL_INSTALL = /^npm (?=.*\b(?:i|install)\b)(?=.*(?:-f?g|--(?:location=)?global)\b)/;

/** The scripts of these packages fetch a desktop program or a browser from hosts that a checkout cannot reach. Such tests are left to CI. */
const SKIPPED_DOWNLOADS = {
  electron: { ELECTRON_SKIP_BINARY_DOWNLOAD: '1' },
  puppeteer: { PUPPETEER_SKIP_DOWNLOAD: 'true' },
  cypress: { CYPRESS_INSTALL_BINARY: '0' },
  chromedriver: { CHROMEDRIVER_SKIP_DOWNLOAD: 'true' },
};

export const workflow: WorkflowFacts = {
  extension: '.js',
  programs: /node|nvm|npm|npx|pnpm|yarn|bunx?|corepack|jest|vitest|mocha/,
  actions: [
    setupAction(/\/setup-node@|^volta-cli\//, 'nodejs', 'node-version'),
    setupAction(/\/setup-bun@/, 'bun', 'bun-version'),
    {
      uses: /^pnpm\/action-setup@/,
      translate: ({ version = '' }) => ({
        run: /^\d[\d.x]*$/.test(version) ? fetchManager(`pnpm@${version}`) : undefined,
      }),
    },
    { uses: /^borales\/actions-yarn@/i, translate: ({ cmd = '' }) => ({ run: `yarn ${cmd}` }) },
  ],
  builds: /tsc|webpack|rollup|tsup|esbuild/,
  image: { name: /^node$/, program: 'nodejs' },
  tests:
    /(?:react-scripts|craco|next|node ace) test|jasmine|tap|borp|uvu|_mocha|tsx .*--test|npm t|node .*\/(?:jest|_?mocha|vitest)(?:\.m?js)?|(?:turbo|nx|lerna) .*\btest\S*/,
  skipsTests: /^vitest bench|^(?:npm|pnpm|yarn|bun) (?:i|install|add) /,
  choosesMembers:
    /^(?:npm|pnpm|yarn|bun|turbo|nx|lerna) (?:.* )?(?:-w|-F|--filter|--scope|-*workspace|affected)\b/,
  publishes:
    /(?:npm|pnpm|yarn|bun|lerna|changeset|vsce)(?: -\S+| npm)* publish|semantic-release|release-it|gh-pages/,
  machineVariable:
    /(?:npm_config_(?:cache|store_dir)|NPM_CONFIG_CACHE|YARN_CACHE_FOLDER|(?:PNPM|COREPACK)_HOME)=\//,
  audits: /(?:npm|pnpm|yarn(?: npm)?|bun) audit|audit-ci/,
  wrapper: /(?:nyc|c8|cross-env|env-cmd)(?: (?:-[rf] \S+|-\S+))*|dotenvx? (?:\S+ )*?--/,
  folderOption:
    /(?<=^(?:npm|pnpm|yarn|bun)\b(?:(?! -- ).)*) (?:--prefix|--cwd|(?<=^pnpm )(?:--dir|-C))[ =]([\w./-]+)/,
  scripts,
  unwrap,
  translate,
};

function scripts([program = '', ...words]: readonly string[], folder: Folder): string[] {
  const named = words.filter((word) => !/^(?:-.*|run|run-script)$/.test(word));
  const isManager = /^(?:npm|pnpm|yarn|bun)$/.test(program) && !(program === 'bun' && words[0] === 'test');
  if (!isManager && !/^(?:npm-run-all2?|run-[sp])$/.test(program)) return [];
  const inMember = isManager ? memberScript(program, words.join(' '), folder) : undefined;
  if (inMember !== undefined) return [inMember];
  const manifest = folder.json('package.json');
  const all = keysAt(manifest, 'scripts');
  const wanted = (isManager ? named.slice(0, 1) : named).flatMap((word) =>
    all.filter((name) => (word.endsWith('*') ? name.startsWith(word.replace(/\*+$/, '')) : name === word)),
  );
  // Without such a script, `yarn jest` starts the program.
  if (wanted.length === 0 && /^(?:pnpm|yarn)$/.test(program) && !words[0]?.startsWith('-'))
    return named.length > 0 ? [named.join(' ')] : [];
  return wanted
    .flatMap((name) => [`pre${name}`, name, `post${name}`])
    .flatMap((name) => textAt(manifest, 'scripts', name) ?? []);
}

function unwrap([program = '', ...words]: readonly string[], folder: Folder): InnerScripts | undefined {
  if (/^(?:run-s|npm-run-all2?)$/.test(program) && words.every((it) => /^\w[\w:-]*$/.test(it)))
    return { scripts: words.map((it) => `npm run ${it}`) };
  const [name = '', ...rest] = /^run(?:-script)?$/.test(words[0] ?? '') ? words.slice(1) : words;
  const manifest = folder.json('package.json');
  const [before, script, after] = ['pre', '', 'post'].map((it) => textAt(manifest, 'scripts', it + name));
  const isManager = /^(?:npm|pnpm|yarn)$/.test(program) || (program === 'bun' && words[0] !== 'test');
  // npm takes the options before `--` for itself.
  if (!isManager || script === undefined || (program === 'npm' && /^-(?!-$)/.test(rest[0] ?? '')))
    return undefined;
  if ([before, script, after].join().includes('npm_')) return undefined;
  const passed = rest.slice(rest[0] === '--' ? 1 : 0).map(quote);
  const levels = folder
    .pathOf('')
    .split('/')
    .map((_, depth) => `$PWD/${'../'.repeat(depth)}node_modules/.bin`);
  return {
    scripts: [before, [script, ...passed].join(' '), after].filter((it) => it !== undefined),
    prelude: [`export PATH="${levels.join(':')}:$PATH"`],
  };
}

/** Returns `cd web && pnpm test` for `pnpm --filter @shop/web test`. */
function memberScript(manager: string, line: string, folder: Folder): string | undefined {
  const [option = '', name] = /(?:^| )(?:-[wF]|--filter|(?:--)?workspace)[ =](?:\.\/)?(\S+)/.exec(line) ?? [];
  const manifests = name === undefined ? [] : folder.paths.filter((path) => path.endsWith('/package.json'));
  const found = manifests.find(
    (path) => path === `${name}/package.json` || textAt(folder.json(path), 'name') === name,
  );
  return found && `cd ${quote(found.replace(/\/[^/]*$/, ''))} && ${manager} ${line.replace(option, '')}`;
}

/** The scripts of packages can build the sources, so they run in each checkout, as after the guessed install. */
function translate(
  written: string,
  { folder, findProject, installed }: CommandContext,
): CommandTranslation | undefined {
  const command = written.replace(CACHE_OPTION, '');
  if (/^\w+ config set (?:cache|cache-folder|store-dir) \//.test(command)) return {};
  // nvm is a function in the shell of the CI machine.
  const [nvm, version] =
    /^nvm (?:install|use|alias default)\b(?: -\S+)*(?: ["']?([^\s"']+))?/.exec(command) ?? [];
  if (nvm !== undefined) return { tools: [{ program: 'nodejs', version }] };
  // Corepack writes into the shared installation of Node.js. The install of the project fetches its manager.
  if (/^corepack (?:enable|prepare|install|use)|^yarn set version/.test(command)) return {};
  const hasPnpm = installed.some((line) => / pnpm@\d/.test(line));
  // The newest version would replace the one that the workflow has named.
  if (hasPnpm && /^npm (?:(?:i|install|-g|--global) )+pnpm(?: -g| --global)?$/.test(command)) return {};
  if (GLOBAL_INSTALL.test(command)) return / corepack\b/.test(command) ? {} : { install: [command] };
  const [manager = ''] = command.split(' ');
  const project = INSTALL.test(command) ? findProject() : undefined;
  const steps = project?.install?.steps ?? [];
  const guessed = steps.at(-1) ?? '';
  if (!guessed.startsWith(`${manager} `)) return undefined;
  const option = /--(?:ignore-scripts|skip-builds|mode=skip-build)/.exec(guessed)?.[0] ?? '';
  const hasManager = manager === 'pnpm' && hasPnpm;
  const skipsScripts = command.includes(option);
  return {
    install: [...(hasManager ? [] : steps.slice(0, -1)), skipsScripts ? command : `${command} ${option}`],
    run: skipsScripts ? [] : (project?.setup ?? []).map((line) => (INSTALL.test(line) ? command : line)),
    installsProject: true,
    env: skipDownloads(folder),
  };
}

function skipDownloads(folder: Folder): Record<string, string> {
  const manifests = folder.paths
    .filter((path) => /^(?:[^/]+\/){0,2}package\.json$/.test(path))
    .slice(0, MANIFESTS_MAX);
  const names = manifests.flatMap((path) => dependencyNames(folder.json(path)));
  const skipped = Object.entries(SKIPPED_DOWNLOADS).filter(([name]) => names.includes(name));
  return Object.fromEntries(skipped.flatMap(([, env]) => Object.entries(env)));
}
