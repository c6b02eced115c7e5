import { withoutLogins } from '../common/settings.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { python } from '../python/python.ts';
import { pipRecogniser } from './recognise.ts';

const SETTINGS = ['.config/pip/pip.conf', '.pip/pip.conf'];

export const pip: Ecosystem = {
  name: 'pip',
  basedOn: python,
  recogniser: pipRecogniser,
  // The pattern matches `dev-requirements.txt` and `requirements/test.in`.
  files: { manifests: ['requirements*.txt'], dependencies: /[\w-]*requirements[\w/-]*\.(?:txt|in)/ },
  machine: {
    variables: [
      'PIP_CERT',
      'PIP_INDEX_URL',
      'PIP_EXTRA_INDEX_URL',
      'PIP_TRUSTED_HOST',
      'PIP_FIND_LINKS',
      'PIP_DEFAULT_TIMEOUT',
    ],
    settings: SETTINGS.map((path) => ({ path, keep: (text) => withoutLogins(pipMirrors(text)) })),
    logins: SETTINGS.map((path) => ({ path, secret: /:\/\/(?:[^\s/:]*:)?([^\s/]+)@/, keep: pipMirrors })),
  },
  output: {
    noise:
      /\[notice\] |note: This (?:error originates from a subprocess|is an issue with the package)|hint: See above/,
    wrongVersion: /requires? a different python/,
    needsLogin: /User for \S+: |401 (?:Client )?Error/,
    unknownPackage: /from versions: none/,
  },
};

/** An indented line continues the value before it. */
function pipMirrors(text: string): string {
  const kept = /^(?:\[|(?:(?:extra[-_])?index[-_]url|trusted[-_]host|find[-_]links|cert|timeout)\s*[=:])/;
  return text
    .trim()
    .split(/\r?\n(?![ \t])/)
    .filter((setting) => kept.test(setting))
    .map((setting) => `${setting}\n`)
    .join('');
}
