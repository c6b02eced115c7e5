import { GITHUB_RELEASES } from '../common/storage-hosts.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { jvm } from '../jvm/jvm.ts';
import { javaOptions } from '../jvm/options.ts';
import { buildCache, CACHE_SETTINGS } from './build-cache.ts';
import { GRADLE, gradleRecogniser } from './recognise.ts';

export const gradle: Ecosystem = {
  name: 'Gradle',
  basedOn: jvm,
  recogniser: gradleRecogniser,
  programs: [GRADLE],
  buildFormat: { names: ['*.gradle', '*.kts'], isDeclarative: true },
  files: {
    manifests: ['build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'],
    locks: ['*.lockfile'],
    dependencies: /[\w.-]*\.gradle(?:\.kts)?|libs\.versions\.toml/,
    build: ['*.gradle', '*.gradle.kts', 'gradlew'],
    ignored: ['.gradle/'],
    cacheFolders: ['.gradle', 'build'],
  },
  machine: { toolchains: ['GRADLE_HOME'] },
  home: {
    folders: { GRADLE_USER_HOME: '.gradle' },
    files: CACHE_SETTINGS,
    derive: javaOptions('GRADLE_OPTS'),
    extended: ['GRADLE_OPTS'],
  },
  buildCaches: [buildCache],
  output: {
    noise: /\* Try:|> Run with --|> Get more help/,
    wrongVersion: /requires (?:at least )?(?:JVM|Java) |Minimum supported Gradle version/,
  },
  // The distributions that the wrapper downloads are releases at GitHub.
  network: {
    registries: [
      'plugins.gradle.org',
      'plugins-artifacts.gradle.org',
      'services.gradle.org',
      'downloads.gradle.org',
      'repo.gradle.org',
    ],
    storage: GITHUB_RELEASES,
  },
};
