import { SLASH_COMMENTS, TEST_CLASS_FILE } from '../conventions.ts';
import { type Language } from '../language.ts';
import { tests } from './tests.ts';

export const php: Language = {
  name: 'PHP',
  endings: ['php'],
  files: { tests: TEST_CLASS_FILE },
  comments: SLASH_COMMENTS,
  tests,
};
