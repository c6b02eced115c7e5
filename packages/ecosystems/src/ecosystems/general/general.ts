import { keepLines } from '../common/settings.ts';
import { setupAction } from '../common/workflow.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

/** The file in which asdf and mise pin any program, with lines such as `ruby 3.3.0`. */
export const TOOL_VERSIONS = '.tool-versions';

/** What belongs to no language: the system, conda, the version managers asdf and mise, task runners, and conventions. */
export const general: PartialEcosystem = {
  name: 'General tools',
  workflow: {
    actions: [
      setupAction(/\/setup-just@/, 'just'),
      setupAction(/\/setup-task@/, 'go-task'),
      setupAction(/\/setup-terraform@/, 'terraform', 'terraform_version'),
      // These actions only wrap a script.
      {
        uses: /^nick-\w+\/retry@|\/wretry\.action@|xvfb[\w-]*@/,
        translate: ({ command, run }) => ({ run: command ?? run }),
      },
      {
        uses: /\/cache-apt-pkgs-action@/,
        translate: ({ packages = '' }) => ({ run: `apt-get install ${packages.replaceAll(/\s+/g, ' ')}` }),
      },
    ],
    machineVariable: /XDG_CACHE_HOME=\//,
    audits: /snyk|trivy|osv-scanner/,
    skipsTests: / --(?:version|help)$/,
    wrapper:
      /xargs(?: (?:-[nPLIda] \S+|-\S+))*|(?:env|exec|time|timeout|nice|xvfb-run)(?: [-\d]\S*)*|(?:ba)?sh(?: -[euxv]+)*(?! -)|\w+=\S*/,
  },
  programs: [
    { name: 'terraform', version: 'terraform version', lineLength: 1 },
    { name: 'shellcheck', version: 'shellcheck --version', lineLength: 2 },
    { name: 'just', version: 'just --version', lineLength: 1 },
    { name: 'go-task', aliases: ['task'], version: 'task --version', lineLength: 1 },
    { name: 'jq', version: 'jq --version', lineLength: 1 },
  ],
  buildFormat: { names: ['*.xml', '*.toml', '*.cfg', '*.ini'], isDeclarative: true },
  files: {
    settings: [
      'renovate.json*',
      '*.nix',
      'flake.lock',
      'Procfile',
      'CITATION.cff',
      'Jenkinsfile',
      'Vagrantfile',
      'Doxyfile',
      'sonar-project.properties',
    ],

    locks: ['*.lock', '*-lock.json', '*-lock.yaml', '*.lock.hcl'],
    build: ['BUILD', 'BUILD.bazel', 'justfile', 'Justfile', 'Taskfile.yml', 'Taskfile.yaml'],
    ignored: ['.DS_Store'],
    cacheFolders: ['.cache'],
  },
  commands: {
    taskRunners: ['just', 'task', 'sh', 'bash'],
    linter: /codespell|shellcheck|(pre-commit|prek) run/,
    formatter: /terraform fmt/,
    lintActions: ['shellcheck', 'prek'],
  },
  machine: {
    variables: [
      'PATH HOME USER LOGNAME LANG LANGUAGE TZ HTTP_PROXY HTTPS_PROXY NO_PROXY',
      'SSL_CERT_FILE SSL_CERT_DIR NIX_SSL_CERT_FILE CURL_CA_BUNDLE GIT_SSL_CAINFO',
      'ASDF_DIR MISE_CONFIG_DIR CONDA_CHANNEL_ALIAS CHROMIUM_BIN',
    ].flatMap((line) => line.split(' ')),
    toolchains: ['ASDF_DATA_DIR', 'MISE_DATA_DIR'],
    foldersInHome: {
      ASDF_DATA_DIR: '.asdf',
      MISE_DATA_DIR: '.local/share/mise',
      MISE_CONFIG_DIR: '.config/mise',
    },
    // A repository must not add toolchains to the operator's installation.
    defaults: { MISE_AUTO_INSTALL: 'false' },
    checkoutVariables: ['MISE_TRUSTED_CONFIG_PATHS'],
    settings: [{ path: TOOL_VERSIONS, keep: keepLines(/^[\w-]+\s+\S/) }],
    logins: [{ path: '.netrc', secret: /\bpassword\s+"?([^\s"]+)/, keep: (text) => text }],
    etc: ['R'],
    installationSigns: ['conda-meta', 'Cellar'],
  },
  output: {
    warning: /\[?(?:warn|deprecat)/,
    needsLogin: /\b401\b.{0,20}Unauthorized|could not read Username/,
  },
  network: {
    registries: [
      'conda.anaconda.org',
      'repo.anaconda.com',
      'deb.debian.org',
      'security.debian.org',
      'archive.ubuntu.com',
      'security.ubuntu.com',
      'ports.ubuntu.com',
      'dl-cdn.alpinelinux.org',
    ],
  },
};
