import { type Sample } from '../../sample.ts';
import { packageJsonSample } from '../node/sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  packageJsonSample('bun run test', { scripts: { test: 'bun test' } }),
];
