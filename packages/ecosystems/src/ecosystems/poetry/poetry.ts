import { type Ecosystem } from '../ecosystem.ts';
import { python } from '../python/python.ts';
import { POETRY, poetryRecogniser } from './recognise.ts';

export const poetry: Ecosystem = {
  name: 'Poetry',
  basedOn: python,
  recogniser: poetryRecogniser,
  programs: [POETRY],
  files: { locks: ['poetry.lock'] },
  commands: { launcher: /poetry run/ },
  output: { wrongVersion: /Python version \S+ is not (?:supported|allowed) by the project/ },
};
