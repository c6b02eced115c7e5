import { readTap } from '../formats/tap.ts';
import { type Runner } from '../runner.ts';

export const tape: Runner = {
  name: 'tape',
  command: /tape/,
  readers: [readTap],
};
