import { type Runner } from '../runner.ts';
import { readDenoTest } from './output.ts';

export const denoTest: Runner = {
  name: 'deno-test',
  command: /deno test/,
  readers: [readDenoTest],
  messages: {
    unloadedFile: /error: (?:Type checking failed|Module not found)/,
    compilesTests: /error: Type checking failed/,
  },
};
