import { type Sample } from '../../sample.ts';
import { pythonSample, SAMPLE_PYPROJECT } from '../python/sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  pythonSample({
    'pyproject.toml': `${SAMPLE_PYPROJECT}dependencies = ["six"]\n\n[tool.poetry]\npackage-mode = false\n`,
  }),
];
