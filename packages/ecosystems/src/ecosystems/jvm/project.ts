import { type Folder } from '../common/project.ts';
import { pinnedVersion, type Program } from '../common/tool-needs.ts';

export const OPENJDK: Program = {
  name: 'openjdk',
  version: "javac -version 2>&1 | sed -n 's/^javac \\(1\\.\\)\\{0,1\\}//p'",
  lineLength: 1,
  aliases: ['java'],
  preferred: ['17', '21', '25', '11', '8'],
  versionFiles: ['.java-version'],
  resolvePin(version, file) {
    // Java has vendors and old numbers, such as `temurin-17.0.9` and `1.8`.
    const number = version.replace(/^[a-z][a-z0-9-]*-(?=\d)/, '').replace(/^1\./, '');
    return /^\d/.test(number) ? pinnedVersion(OPENJDK, number, file) : undefined;
  },
};

/** Matches goals of Maven such as `spotless:check`, and tasks of Gradle such as `detekt`. */
export const JAVA_LINTER =
  /^((checkstyle|spotless|pmd|spotbugs|fmt|ktlint):check|spotlessCheck|(checkstyle|pmd|spotbugs)(Main|Test)|detekt|ktlintCheck|lint)$/;

/** A wrapper downloads its tool, often from a host that the machine cannot reach. Then the installed tool runs. */
export function wrapperOr(wrapper: string, tool: string): string {
  return `"$(./${wrapper} --version >/dev/null 2>&1 && echo ./${wrapper} || echo ${tool})"`;
}

export const GRADLE_WRAPPER = 'gradle/wrapper/gradle-wrapper.properties';

export function gradleVersion(folder: Folder): string | undefined {
  return /gradle-(\d+\.\d+(?:\.\d+)?)/.exec(folder.text(GRADLE_WRAPPER))?.[1];
}

/** The versions of the JDK that can compile for this version of Java, in the syntax of npm. */
export function jdkRange(target: number): string {
  if (target <= 5) return '8';
  if (target === 6) return '>=8 <12';
  return target === 7 ? '>=8 <20' : `>=${target}`;
}

/** Returns the line for a command that names only goals or tasks of linters. */
export function javaLintLine(program: RegExp, start: string, command: string): string | undefined {
  const [first = '', ...words] = command.split(' ');
  const isLint = words.every((word) => word.startsWith('-') || JAVA_LINTER.test(word));
  const kept = words.filter((word) => /^(\w|-[DP].)/.test(word));
  return program.test(first) && isLint ? [start, ...kept].join(' ') : undefined;
}
