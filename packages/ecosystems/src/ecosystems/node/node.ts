import { anyPattern, testNamePattern } from '../common/patterns.ts';
import { GITHUB_RELEASES, GITHUB_SOURCES, GOOGLE_STORAGE } from '../common/storage-hosts.ts';
import { type PartialEcosystem } from '../ecosystem.ts';
import { buildFormat } from './build-format.ts';
import { installInput } from './install-input.ts';
import { localHeaders, packageScripts } from './package-scripts.ts';
import { BUN, NODEJS } from './versions.ts';
import { workflow } from './workflow.ts';

/** The scripts and workflows of any project may name these package managers. */
const MANAGERS = ['npm', 'pnpm', 'yarn', 'bun'];

/** What all package managers for package.json share. */
export const node: PartialEcosystem = {
  name: 'Node.js',
  workflow,
  programs: [NODEJS, BUN],
  source: { ending: /\.(?:[cm]?[jt]sx?|vue|svelte|astro)$/, isEmbedded: true },
  files: {
    settings: [
      'biome.json*',
      'turbo.json',
      'nx.json',
      'lerna.json',
      'knip.*',
      'jsr.json',
      'typedoc.json',
      'cspell.json',
      'gulpfile.*',
      'Gruntfile.*',
    ],
    manifests: ['package.json'],
    collected: anyPattern([testNamePattern('[cm]?[jt]sx?'), /(^|\/)(test|__tests__)\/.*\.[cm]?[jt]sx?$/]),
    dependencies: /package\.json/,
    build: ['package.json', 'vite.config.*', '.npmrc'],
    generated: ['*.min.js', '*.min.css', '*.js.map', '*.css.map', '*.snap'],
    ignored: [
      'node_modules/',
      '.eslintcache',
      '*.tsbuildinfo',
      '.nyc_output/',
      '.turbo/',
      '.next/',
      '.parcel-cache/',
    ],
    packageFolders: ['node_modules'],
    cacheFolders: ['node-compile-cache'],
  },
  buildFormat,
  installInput,
  packageScripts,
  home: { derive: localHeaders },
  commands: {
    launcher: /npx|bunx/,
    programFolder: /node_modules\/\.bin\//,
    taskRunners: MANAGERS,
    linter: /markdownlint-cli2|standard|xo|tsd|(vue-)?tsc|svelte-check|biome (check|ci|lint)/,
    formatter: /prettier|oxfmt|dprint/,
    changing: /^(prettier|tsc)\b.* -w\b/,
    lintNames: ['tsc'],
    // `npm install eslint` names a linter, and does not run it.
    lints: (program, [action = '']) =>
      MANAGERS.includes(program) && /^(i|ci|add|get|global|install)$/.test(action) ? false : undefined,
    fetchesTools: /\bnpm +(i|install) +(-g|--global)\b|\bcorepack\b/,
    interpreter: /node|bun|tsx/,
  },
  machine: {
    variables: ['NODE_EXTRA_CA_CERTS', 'COREPACK_NPM_REGISTRY', 'COREPACK_INTEGRITY_KEYS'],
    toolchains: ['NODENV_ROOT', 'NVM_DIR', 'VOLTA_HOME'],
    foldersInHome: { NODENV_ROOT: '.nodenv', NVM_DIR: '.nvm', VOLTA_HOME: '.volta' },
    mainProgram: 'node',
    bindsInstalls: true,
    installationFolder: 'node_modules',
  },
  network: {
    // The scripts of packages fetch headers, engines, browsers and servers.
    registries: [
      'nodejs.org',
      'binaries.prisma.sh',
      'cdn.playwright.dev',
      'playwright.download.prss.microsoft.com',
      'download.cypress.io',
      'cdn.cypress.io',
      'fastdl.mongodb.org',
      'download.redis.io',
      'downloads.sentry-cdn.com',
      'cdn.sheetjs.com',
      // Builds fetch fonts.
      'fonts.googleapis.com',
      'fonts.gstatic.com',
      'fonts.bunny.net',
    ],
    storage: [...GITHUB_SOURCES, ...GITHUB_RELEASES, GOOGLE_STORAGE],
    mocks: {
      manifest: 'package.json',
      dependency: /"(?:nock|msw|mitm|@mswjs\/interceptors|@pollyjs\/adapter-node-http)"\s*:/,
      // For axios, a `*` within the list matches all hosts. npm, pip, git and curl ignore it there, and Go prefers NO_PROXY.
      bypassProxy: ({ no_proxy: hosts = 'localhost' }) => (hosts === '*' ? {} : { no_proxy: `${hosts},*` }),
    },
  },
};
