import { PREPROCESSOR_COMMENTS, TEST_CLASS_FILE } from '../conventions.ts';
import { type Language } from '../language.ts';
import { tests } from './tests.ts';

export const csharp: Language = {
  name: 'C#',
  endings: ['cs'],
  files: { tests: TEST_CLASS_FILE },
  comments: PREPROCESSOR_COMMENTS,
  tests,
};
