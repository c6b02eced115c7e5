import { PREPROCESSOR_COMMENTS, TEST_PROGRAM_FILE } from '../conventions.ts';
import { type Language } from '../language.ts';
import { tests } from './tests.ts';

export const c: Language = {
  name: 'C and C++',
  endings: ['c', 'cc', 'cpp', 'cxx', 'h', 'hpp'],
  files: { tests: TEST_PROGRAM_FILE },
  comments: PREPROCESSOR_COMMENTS,
  imports: 'relative paths',
  tests,
  staticTools: [[/cppcheck|clang-tidy/, 'cppcheck src']],
  messages: {
    cannotLoad: [
      [/\.(?:c|cc|cpp|cxx|h|hpp):\d+:(?:\d+:)? (?:fatal )?error/, 'cart.c:3:5: error: unknown type name'],
      [/undefined reference to|Undefined symbols/, "undefined reference to `total'"],
      [/No rule to make target|Cannot find source file/, "No rule to make target 'cart.c'"],
    ],
    notInstalled: [[/\S+ cannot open shared object file/, 'libpq.so.5: cannot open shared object file']],
    outOfMemory: [[/Cannot allocate memory/, 'fork: Cannot allocate memory']],
    failedAssertion: [[/assertion.* failed/, 'assertion "n > 0" failed']],
    errorLine: [[/Segmentation fault|Sanitizer:/, 'AddressSanitizer: heap-use-after-free']],
  },
};
