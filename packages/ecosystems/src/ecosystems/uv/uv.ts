import { GITHUB_RELEASES } from '../common/storage-hosts.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { python } from '../python/python.ts';
import { UV, uvRecogniser } from './recognise.ts';

export const uv: Ecosystem = {
  name: 'uv',
  basedOn: python,
  recogniser: uvRecogniser,
  programs: [UV],
  files: { locks: ['uv.lock'], cacheFolders: ['uv'] },
  commands: { launcher: /uvx|uv run/ },
  machine: {
    variables: [
      'UV_DEFAULT_INDEX',
      'UV_INDEX',
      'UV_INDEX_URL',
      'UV_EXTRA_INDEX_URL',
      'UV_NATIVE_TLS',
      'UV_PYTHON_INSTALL_MIRROR',
    ],
  },
  output: {
    wrongVersion: /project's Python requirement|the current Python version|No interpreter found for/,
  },
  // uv downloads the Python that a project needs.
  network: { registries: ['releases.astral.sh'], storage: GITHUB_RELEASES },
};
