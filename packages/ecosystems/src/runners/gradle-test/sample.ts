import { type Sample } from '../../sample.ts';
import { moduleSample } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  moduleSample('gradle --no-daemon :app:test', {
    'settings.gradle': `include 'app'\n`,
    'app/build.gradle': `plugins { id 'java' }
repositories { mavenCentral() }
dependencies {
  testImplementation 'org.junit.jupiter:junit-jupiter:5.10.2'
  testRuntimeOnly 'org.junit.platform:junit-platform-launcher:1.10.2'
}
test { useJUnitPlatform() }
`,
  }),
];
