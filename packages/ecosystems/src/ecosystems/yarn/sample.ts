import { type Sample } from '../../sample.ts';
import { packageJsonSample } from '../node/sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  packageJsonSample('yarn test', { packageManager: 'yarn@1.22.22' }),
  packageJsonSample(
    'yarn test',
    { packageManager: 'yarn@4.5.3' },
    { '.yarnrc.yml': 'nodeLinker: node-modules\nenableImmutableInstalls: false\nenableTelemetry: false\n' },
  ),
];
