import { type Runner } from '../runner.ts';
import { wordsOf } from '../words.ts';
import { readGoogleTest } from './output.ts';

export const googletest: Runner = {
  name: 'googletest',
  variables({ only }) {
    // Examples: `Math.Adds` and `Small/Math.Adds/0`.
    const tests = wordsOf(only, /^([\w/]+\.[\w/]+)$/);
    return { ...(tests && { GTEST_FILTER: tests.join(':') }) };
  },
  choice: { by: 'name' },
  readers: [readGoogleTest],
  reportFiles: ['**/test_detail.xml'],
};
