import { type Runner } from '../runner.ts';
import { functionNames } from '../words.ts';
import { readUnittest } from './output.ts';

/** Examples: `python3.12 -m unittest` and `coverage run -m unittest`. */
const MODULE = /^(?:python[\d.]*|coverage run)(?: -\S+)* -m unittest\b/;
/** Django runs its tests with unittest, as in `python manage.py test`. */
const DJANGO = /^(?:(?:python[\d.]*|coverage run)(?: \S+)*? \S*)?manage\.py test\b/;
/** A command without a redirection or an option that hides the summary, such as `python -m unittest discover`. */
const ALWAYS_REPORTS = /^(?!.*(?:[>|]| --help))(?:.*(?: -m| run|&&) |\S*\/)?unittest(?: |$)/;

export const unittest: Runner = {
  name: 'unittest',
  command: /unittest|manage\.py test/,
  // Example: `python -m unittest -f`.
  failFast: /\bunittest\b.* -f\b/,
  options({ titles }) {
    const chosen = functionNames(titles)
      ?.map((name) => `-k ${name}`)
      .join(' ');
    return [
      { command: MODULE, unless: / -[vq]\b| --(?:verbose|quiet)/, last: '-v' },
      { command: MODULE, last: chosen },
      { command: DJANGO, unless: / -v| --verbosity/, last: '--verbosity 2' },
      { command: DJANGO, last: chosen },
    ];
  },
  choice: { by: 'name', files: /\.py$/ },
  readers: [readUnittest],
  hasExitedEarly: ({ command, reports }) => reports.length === 0 && ALWAYS_REPORTS.test(command),
  // Example: `ERROR: test_rows (test_a.Math.test_rows)`.
  messages: { failureHeading: /^ERROR: /, failedFixture: /, in setUp(?:Class|Module)?$/m },
};
