import { type Sample } from '../../sample.ts';
import { packageJsonSample } from '../node/sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  packageJsonSample('pnpm test', { packageManager: 'pnpm@10.18.0' }),
];
