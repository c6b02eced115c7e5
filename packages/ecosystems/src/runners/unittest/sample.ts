import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  { check: 'python3 -m unittest', more: {} },
  {
    check: '.venv/bin/python manage.py test',
    more: {
      'requirements.txt': 'django==4.2.16\n',
      'manage.py':
        'from django.conf import settings\nfrom django.core import management\n\nsettings.configure()\nmanagement.execute_from_command_line()\n',
    },
  },
].map(({ check, more }) =>
  doublingSample({
    check,
    names: ['test_two', 'test_three'],
    files: (expression) => ({
      ...more,
      '.gitignore': '.venv\n__pycache__\n',
      'double.py': `def double(n):\n    return ${expression}\n`,
    }),
    tests: oneFile(
      'test_double.py',
      'import unittest\nfrom double import double\n\nclass Double(unittest.TestCase):',
      ({ name, input, result }) =>
        `    def ${name}(self):\n        self.assertEqual(double(${input}), ${result})`,
    ),
  }),
);
