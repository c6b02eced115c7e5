import { SCRIPT_FILE } from '../../languages/index.ts';
import { hasLine } from '../report.ts';
import { type Runner } from '../runner.ts';
import { readJest } from './output.ts';
import { preloadJest } from './preload.ts';

export const jest: Runner = {
  name: 'jest',
  command: /jest/,
  preload: preloadJest,
  choice: { by: 'name', files: SCRIPT_FILE },
  readers: [readJest],
  // Example: `  ●  process.exit called with "0"`.
  hasExitedEarly: ({ lines, reports }) =>
    reports.length === 0 && hasLine(lines, /^ +● +process\.exit called with/),
  messages: {
    unloadedFile: /Test suite failed to run/,
    compilesTests: /Test suite failed to run/,
    timeout: /Exceeded timeout/i,
    // Example: `  ✓ adds (2 ms)`.
    testTitle: /^\s*✓ /,
  },
  settings: {
    detection: /\bJEST_WORKER_ID\b/,
    // Examples: `jest.config.js` and `jest-e2e.config.ts`.
    files: /^jest(?:[.-][\w.-]+)?\.(?:config|conf|workspace)\.\w+$/,
    // Example: `jest.setup.js`.
    setupFiles: /^jest[.-]setup\.\w+$/,
    manifestKey: 'jest',
  },
};
