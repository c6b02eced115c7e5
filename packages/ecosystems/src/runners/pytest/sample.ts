import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

/** Behind a script, only the variable asks for the report. */
export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'sh check.sh',
    names: ['test_two', 'test_three'],
    files: (expression) => ({
      '.gitignore': '.venv\n__pycache__\n',
      'double.py': `def double(n):\n    return ${expression}\n`,
      'requirements.txt': 'pytest\n',
      'check.sh': '.venv/bin/python -m pytest -q\n',
    }),
    tests: oneFile(
      'test_double.py',
      'from double import double',
      ({ name, input, result }) => `def ${name}():\n    assert double(${input}) == ${result}`,
    ),
  }),
];
