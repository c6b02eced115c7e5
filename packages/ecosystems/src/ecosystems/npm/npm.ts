import { textAt } from '../common/parsed-data.ts';
import { anyPattern } from '../common/patterns.ts';
import { type Folder } from '../common/project.ts';
import { keepLines } from '../common/settings.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { node } from '../node/node.ts';
import { type PackageManager } from '../node/package-manager.ts';
import { packageJsonRecogniser } from '../node/project.ts';

const MIRROR = /^(?:(?:@[\w.-]+:)?registry|cafile|strict-ssl)\s*=/;
const LOGIN = /^(?:\/\/\S+:)?(?:_authToken|_auth|_password|username|always-auth)\s*=/;

/** npm takes every package.json, so it is the last of its language in the list. */
export const npm: Ecosystem = {
  name: 'npm',
  basedOn: node,
  recogniser: packageJsonRecogniser(describeNpm),
  files: { locks: ['package-lock.json', 'npm-shrinkwrap.json'], cacheFolders: ['.npm'] },
  commands: { launcher: /npm exec/ },
  machine: {
    variables: ['NPM_CONFIG_REGISTRY', 'NPM_CONFIG_CAFILE'],
    settings: [{ path: '.npmrc', keep: keepLines(MIRROR) }],
    logins: [
      {
        path: '.npmrc',
        secret: /(?:_(?:authToken|auth|password) *= *["']?|:\/\/[^\s/:]*:(?=[^\s/]*@))([^\s"'@]+)/,
        keep: withLogins,
      },
    ],
  },
  home: { folders: { NPM_CONFIG_PREFIX: '.local' } },
  output: {
    prefix: /npm (?:error|ERR!)/,
    noise: /A complete log of this run|Run "npm help/,
    warning: /npm (?:warn|deprecat)/,
    wrongVersion: /notsup Required:/,
    needsLogin: /\bE401\b|\bENEEDAUTH\b/,
    unknownPackage: /\bE40[34]\b/,
  },
  network: { registries: ['registry.npmjs.org'] },
};

/** The install does not get the variables that the file names, so their values take their place. */
function withLogins(text: string, env: Readonly<Record<string, string | undefined>>): string {
  const keep = keepLines(anyPattern([MIRROR, LOGIN]), (line) => line);
  return keep(text).replaceAll(/\$\{(\w+)\??\}/g, (_, name: string) => env[name] ?? '');
}

function describeNpm(folder: Folder): PackageManager {
  const manifest = folder.json('package.json');
  const lock = folder.find('npm-shrinkwrap.json', 'package-lock.json');
  const scripts = ['prepublish', 'prepare'].filter((name) => textAt(manifest, 'scripts', name) !== undefined);
  return {
    name: 'npm',
    exec: 'npm exec --no --',
    beforeOptions: ' --',
    evidence: lock ?? 'package.json',
    install: [`npm ${lock === undefined ? 'install --no-package-lock' : 'ci'} --ignore-scripts --no-audit`],
    key: [lock ?? 'package-lock.json'],
    setup: ['npm rebuild', ...scripts.map((name) => `npm run ${name}`)],
  };
}
