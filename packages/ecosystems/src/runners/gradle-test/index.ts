import { type Runner } from '../runner.ts';
import { classNames } from '../words.ts';
import { readGradle } from './output.ts';

const GRADLE = /^gradlew?\b/;

export const gradleTest: Runner = {
  name: 'gradle-test',
  // Example: `./gradlew --no-daemon check`.
  command: /gradlew? .*\b(?:test|check|build)/,
  options: ({ only, isRepeat }) => [
    // A known failure would keep the tests of later projects from running.
    { command: GRADLE, unless: /-continue/, first: '--continue' },
    // Gradle skips tests that are up to date. A later command such as `gradle javadoc` must not delete their reports.
    {
      command: GRADLE,
      unless: / (?:assemble|javadoc|\w+Report)$(?<!\b(?:test|check|build) .*)/,
      first: isRepeat && '--no-build-cache cleanTest',
    },
    // `--tests` belongs to the word before it, which must be `test` or such as `:app:test`.
    {
      command: GRADLE,
      unless: /(?<![ :]test)$| -x \S+$/,
      last: classNames(only)
        ?.map((name) => `--tests '${name}'`)
        .join(' '),
    },
  ],
  choice: { by: 'class', files: /\.(?:java|kt)$/ },
  readers: [readGradle],
  // Example: `> Task :app:compileJava FAILED`.
  messages: { errorLine: /^[#\s]*> Task .* FAILED/ },
  settings: { ignoresFailures: /ignoreFailures = true/i },
};
