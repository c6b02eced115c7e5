import { type Sample } from '../../sample.ts';
import { pythonSample, SAMPLE_PYPROJECT } from '../python/sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  pythonSample({
    'pyproject.toml': SAMPLE_PYPROJECT,
    'tests/requirements.txt': 'six\n',
    'uv.lock':
      'version = 1\nrequires-python = ">=3.9"\n\n[[package]]\nname = "shop"\nversion = "1"\nsource = { virtual = "." }\n',
  }),
];
