import { type Ecosystem } from '../project.ts';
import { anyVersion, pinnedVersion, versionInRange } from '../tool-needs.ts';
import { jdkRange, wrapperOr } from './java.ts';

const WRAPPER = 'gradle/wrapper/gradle-wrapper.properties';

export const gradle: Ecosystem = {
  reads: /^(([^/]+\/)?build\.gradle(\.kts)?|gradle\/wrapper\/gradle-wrapper\.properties)$/,
  recognise(folder) {
    const evidence = folder.find(
      'build.gradle.kts',
      'build.gradle',
      'settings.gradle.kts',
      'settings.gradle',
    );
    if (evidence === undefined) return undefined;
    const scripts = folder.paths
      .filter((path) => gradle.reads.test(path))
      .map((path) => folder.text(path))
      .join('\n');
    const version = /gradle-(\d+\.\d+(?:\.\d+)?)/.exec(folder.text(WRAPPER))?.[1];
    const toolchain = /(?:JavaLanguageVersion\.of|jvmToolchain)\((\d\d?)\)/.exec(scripts)?.[1];
    const target = /sourceCompatibility *=? *['"]?(?:JavaVersion\.VERSION_)?(?:1[._])?(\d\d?)/.exec(
      scripts,
    )?.[1];
    const range = toolchain ?? `${jdkRange(Number(target ?? 8))} ${jdksOfGradle(version)}`;
    const command = `${folder.has('gradlew') ? wrapperOr('gradlew', 'gradle') : 'gradle'} --no-daemon --console=plain`;
    return {
      name: 'Gradle',
      evidence,
      tools: [
        versionInRange('openjdk', range, folder.pathOf(evidence)),
        pinnedVersion('gradle', version ?? '', folder.pathOf(WRAPPER)) ?? anyVersion('gradle'),
      ],
      install: {
        steps: [`${command} --quiet dependencies`],
        key: ['**/*.gradle', '**/*.gradle.kts', '**/gradle.properties', '**/*.lockfile', 'gradle/**'],
      },
      ownSetup: /\bgradlew?\b/,
      checks: [
        {
          name: 'gradle test',
          run: `${command} --continue test`,
          reports: ['**/build/test-results/**/*.xml'],
        },
      ],
    };
  },
};

/** Gradle does not start on a JDK that is newer than itself. */
function jdksOfGradle(version: string | undefined): string {
  const [major = 9, minor = 1] = version?.split('.').map(Number) ?? [];
  const isBelow = (a: number, b: number): boolean => major < a || (major === a && minor < b);
  if (isBelow(5, 0)) return '<9';
  if (isBelow(7, 3)) return '<12';
  if (isBelow(8, 5)) return '<18';
  if (isBelow(9, 0)) return '<22';
  return isBelow(9, 1) ? '>=17 <25' : '>=17';
}
