import { anyVersion, type Program, versionInRange } from '../common/tool-needs.ts';
import { type Recogniser } from '../ecosystem.ts';
import { javaLintLine, jdkRange, OPENJDK, wrapperOr } from '../jvm/project.ts';
import { type Folder } from '../common/project.ts';
import { resolvePath } from '../common/patterns.ts';

export const MAVEN: Program = { name: 'maven', version: 'mvn --version', lineLength: 1 };

const TARGET =
  /<(?:maven\.compiler\.(?:release|source|target)|java\.version|release|source|target)>(?:1\.)?(\d\d?)</g;
const REPORTS = 'target/surefire-reports/TEST-*.xml';
const FIND_FAILURES = `find . -path '*/${REPORTS}' -exec grep -lE '<(failure|error)[ />]' {} +`;
const JUDGE_REPORTS = `if [ -n "$(${FIND_FAILURES})" ]; then echo 'Tests have failed, although the build has succeeded.'; false; fi`;

export const mavenRecogniser: Recogniser = {
  marker: /^pom\.xml$/,
  reads: /^pom\.xml$/,
  recognise(folder) {
    if (!folder.has('pom.xml')) return undefined;
    const pom = folder.text('pom.xml');
    // A profile often compiles a few files for a newer Java, and only on such a JDK.
    const withoutProfiles = pom.replace(/<profiles>[^]*<\/profiles>/, '');
    const targets = [...withoutProfiles.matchAll(TARGET)].map(([, version]) => Number(version));
    const range = targets.length === 0 ? undefined : jdkRange(targets.reduce((a, b) => Math.max(a, b)));
    const mvn = `${folder.has('mvnw') ? wrapperOr('mvnw', 'mvn') : 'mvn'} --batch-mode --no-transfer-progress`;
    // Maven skips the modules that depend on one with a failed test, so the reports decide instead.
    const run = pom.includes('<modules>')
      ? `${mvn} test -Dmaven.test.failure.ignore && ${JUDGE_REPORTS}`
      : `${mvn} test`;
    return {
      evidence: 'pom.xml',
      tools: [versionInRange(OPENJDK, range, folder.pathOf('pom.xml')), anyVersion(MAVEN)],
      install: {
        // Older versions of the plugin look for the project's own modules in the registry.
        steps: [`${mvn} --quiet org.apache.maven.plugins:maven-dependency-plugin:3.8.1:go-offline`],
        key: ['**/pom.xml', '.mvn/**'],
      },
      lintLine: (command) => javaLintLine(/^(\.\/)?mvnw?$/, mvn, command),
      ownSetup: /\bmvnw?\b/,
      extension: '.java',
      members: listModules(folder),
      checks: [{ name: 'mvn test', run, reports: [`**/${REPORTS}`] }],
    };
  },
};

/** Follows the modules of modules. A set also visits what is added during the loop. */
function listModules(folder: Folder): string[] {
  const modules = new Set(['']);
  for (const parent of modules) {
    const pom = folder.text(`${parent}pom.xml`).replaceAll(/<!--[^]*?(?:-->|$)/g, '');
    for (const [, name = ''] of pom.matchAll(/<(?:module|subproject)>([^<]+)</g))
      modules.add(`${resolvePath(parent, name.trim().replace(/\/[^/]*\.xml$/, ''))}/`);
  }
  // A module whose file is not read can have any modules.
  return [...modules]
    .filter(Boolean)
    .map((path) => (folder.text(`${path}pom.xml`) === '' ? `${path}**` : path));
}
