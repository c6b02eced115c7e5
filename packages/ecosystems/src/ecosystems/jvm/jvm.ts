import { type PartialEcosystem } from '../ecosystem.ts';
import { javaOptions } from './options.ts';
import { JAVA_LINTER, OPENJDK } from './project.ts';
import { workflow } from './workflow.ts';

/** What the build tools for Java, Kotlin and Scala share. */
export const jvm: PartialEcosystem = {
  name: 'Java',
  workflow,
  programs: [OPENJDK],
  source: { ending: /\.(?:java|kt|scala|groovy)$/, isCompiled: true },
  files: { manifests: ['build.sbt'], ignored: ['*.class'] },
  commands: {
    // Projects bind their linters to `verify` and `check`.
    lints: (program, words) =>
      /^(\.\/)?(mvnw?|gradlew?)$/.test(program)
        ? words.some((word) => JAVA_LINTER.test(word) || word === 'verify' || word === 'check')
        : undefined,
  },
  machine: {
    toolchains: ['SDKMAN_DIR', 'JAVA_HOME', 'ANDROID_HOME', 'ANDROID_SDK_ROOT'],
    foldersInHome: { SDKMAN_DIR: '.sdkman' },
    mainProgram: 'java',
    etc: ['java*', 'pki/java'],
    installationSigns: ['lib/modules'],
  },
  home: {
    derive: javaOptions('SBT_OPTS', 'ANT_OPTS'),
    extended: ['SBT_OPTS', 'ANT_OPTS', 'JAVA_TOOL_OPTIONS'],
    toolchainVariable: 'JAVA_HOME',
  },
  output: {
    wrongVersion:
      /release version \d+ not supported|invalid (?:source|target) release|class file (?:major )?version \d/,
  },
  // Google's repository redirects to the last host.
  network: { registries: ['repo.maven.apache.org', 'repo1.maven.org', 'maven.google.com', 'dl.google.com'] },
};
