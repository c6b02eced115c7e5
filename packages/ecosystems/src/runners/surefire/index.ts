import { type Runner } from '../runner.ts';
import { classNames } from '../words.ts';
import { readSurefire } from './output.ts';

/** Surefire and Failsafe run the tests of Maven. */
export const surefire: Runner = {
  name: 'surefire',
  // Example: `./mvnw -B verify`.
  command: /mvnw? .*\b(?:test|verify|package|install)/,
  options({ only }) {
    const classes = classNames(only);
    // Most modules have none of the chosen classes.
    const last =
      classes && `'-Dtest=${classes.join()}' -Dsurefire.failIfNoSpecifiedTests=false -DfailIfNoTests=false`;
    return [{ command: /^mvnw?\b/, last }];
  },
  choice: { by: 'class', files: /\.(?:java|kt)$/ },
  readers: [readSurefire],
  reportFiles: ['**/{surefire,failsafe}-reports/TEST-*.xml'],
  // Example: `[ERROR] MathTest.adds:5 expected:<3> but was:<4>`.
  messages: { errorLine: /^[#\s]*\[ERROR\] (?!Tests run)/, failureHeading: /^\[ERROR\] / },
  settings: { ignoresFailures: /testFailureIgnore>true/i },
};
