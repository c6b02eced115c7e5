import { type Runner } from '../runner.ts';
import { readCtest } from './output.ts';

export const ctest: Runner = {
  name: 'ctest',
  command: /ctest/,
  // Without its output, one failure of a program looks like any other.
  options: () => [
    { command: /^ctest\b/, unless: /--output-on-failure|--build-and-test/, first: '--output-on-failure' },
  ],
  readers: [readCtest],
  messages: { timeout: /\*\*\*Timeout/ },
  // Example: `set_tests_properties(adds PROPERTIES WILL_FAIL TRUE)`.
  settings: { ignoresFailures: /\bWILL_FAIL +(?:TRUE|ON|1)\b/i },
};
