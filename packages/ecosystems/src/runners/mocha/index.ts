import { SCRIPT_FILE } from '../../languages/index.ts';
import { type Runner } from '../runner.ts';
import { readMocha } from './output.ts';
import { preloadMocha } from './preload.ts';

export const mocha: Runner = {
  name: 'mocha',
  command: /mocha/,
  // Example: `mocha test -b`.
  failFast: /\bmocha\b.* -b\b/,
  preload: preloadMocha,
  choice: { by: 'name', files: SCRIPT_FILE },
  readers: [readMocha],
  // Example: `Timeout of 2000ms exceeded`.
  messages: { timeout: /Timeout of \d+/i, failedFixture: /"before (?:each|all)" hook/ },
  // Example: `.mocharc.yml`.
  settings: { files: /^(?:\.mocharc(?:\.\w+)?|mocha\.opts)$/, manifestKey: 'mocha' },
};
