import { type Sample } from '../../sample.ts';
import { javaSamples } from '../jvm/sample-project.ts';

export const SAMPLES: readonly Sample[] = javaSamples(
  'gradle',
  '--no-daemon --console=plain --continue test',
  {
    'build.gradle': `plugins { id 'java' }\nrepositories { mavenCentral() }\ndependencies { testImplementation 'junit:junit:4.13.2' }\n`,
  },
);
