import { readTap } from '../formats/tap.ts';
import { type Runner } from '../runner.ts';

/** Bats writes TAP when its output is no terminal. */
export const bats: Runner = {
  name: 'bats',
  command: /bats/,
  readers: [readTap],
};
