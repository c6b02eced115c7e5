import { GITHUB_RELEASES } from '../common/storage-hosts.ts';
import { type BuildCacheFacts, type Ecosystem, type Variables } from '../ecosystem.ts';
import { javaOptions, jvm } from '../jvm/jvm.ts';
import { GRADLE, gradleRecogniser } from './recognise.ts';

/** These files turn on Gradle's build cache, and limit it to compilers, whose inputs Gradle knows. So no test result comes from it. */
const CACHE_SETTINGS: Variables = {
  '.gradle/gradle.properties': 'org.gradle.caching=true\n',
  '.gradle/init.d/whoosh-build-cache.gradle': `gradle.taskGraph.whenReady { graph ->
  graph.allTasks.findAll { !(it instanceof AbstractCompile || it.class.name.contains('.KotlinCompile')) }.each {
    it.outputs.doNotCacheIf('WHOOSH reuses only compiled classes', org.gradle.api.specs.Specs.satisfyAll())
  }
}
`,
};

/** Gradle knows its downloads, compiled build scripts and classes by their contents. What it knows by times is in the checkout. */
const buildCache: BuildCacheFacts = {
  markers: ['build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'],
  extension: '.java',
  side: 'home',
  paths: ['.gradle/caches'],
  // Lombok reads its settings without telling Gradle.
  inputs: /(?:^|\/)lombok\.config$/,
  prune: `cd .gradle/caches && rm -rf ./*/fileHashes ./*/fileContent ./*/executionHistory && find . -name '*.lock' -type f -delete`,
  isSlow: true,
};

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
  home: { folders: { GRADLE_USER_HOME: '.gradle' }, files: CACHE_SETTINGS, ...javaOptions('GRADLE_OPTS') },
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
