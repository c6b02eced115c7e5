import { type BuildCacheFacts, type Variables } from '../ecosystem.ts';

/** These files turn on Gradle's build cache, and limit it to compilers, whose inputs Gradle knows. So no test result comes from it. */
export const CACHE_SETTINGS: Variables = {
  '.gradle/gradle.properties': 'org.gradle.caching=true\n',
  '.gradle/init.d/whoosh-build-cache.gradle': `gradle.taskGraph.whenReady { graph ->
  graph.allTasks.findAll { !(it instanceof AbstractCompile || it.class.name.contains('.KotlinCompile')) }.each {
    it.outputs.doNotCacheIf('WHOOSH reuses only compiled classes', org.gradle.api.specs.Specs.satisfyAll())
  }
}
`,
};

/** Gradle knows its downloads, compiled build scripts and classes by their contents. What it knows by times is in the checkout. */
export const buildCache: BuildCacheFacts = {
  markers: ['build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'],
  extension: '.java',
  side: 'home',
  paths: ['.gradle/caches'],
  // Lombok reads its settings without telling Gradle.
  inputs: /(?:^|\/)lombok\.config$/,
  prune: `cd .gradle/caches && rm -rf ./*/fileHashes ./*/fileContent ./*/executionHistory && find . -name '*.lock' -type f -delete`,
  isSlow: true,
};
