import { type Ecosystem } from '../ecosystem.ts';
import { python } from '../python/python.ts';
import { pipenvRecogniser } from './recognise.ts';

export const pipenv: Ecosystem = {
  name: 'Pipenv',
  basedOn: python,
  recogniser: pipenvRecogniser,
  files: { locks: ['Pipfile.lock'] },
  machine: { variables: ['PIPENV_PYPI_MIRROR'] },
};
