import { type Sample } from '../../sample.ts';

export const SAMPLE_PYPROJECT = '[project]\nname = "shop"\nversion = "1"\nrequires-python = ">=3.9"\n';

const source = (start: string): string =>
  `from six.moves import reduce\n\n\ndef total(prices):\n    return reduce(lambda a, b: a + b, prices${start})\n`;

/** @param files must install the package `six` */
export function pythonSample(files: Sample['base']): Sample {
  return {
    base: {
      '.gitignore': '.venv\n__pycache__\n',
      'cart.py': source(''),
      'tests/test_sum.py': 'from cart import total\n\n\ndef test_sum():\n    assert total([1, 2]) == 3\n',
      ...files,
    },
    test: {
      'tests/test_empty.py': 'from cart import total\n\n\ndef test_empty():\n    assert total([]) == 0\n',
    },
    fix: { 'cart.py': source(', 0') },
    testName: 'test_empty',
    check: 'python3 -m pytest --maxfail=0 --continue-on-collection-errors --junitxml=.venv/pytest.xml',
  };
}
