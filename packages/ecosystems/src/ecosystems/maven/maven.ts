import { resolvePath } from '../common/patterns.ts';
import { type Folder } from '../common/project.ts';
import { withoutLogins } from '../common/settings.ts';
import { anyVersion, type Program, versionInRange } from '../common/tool-needs.ts';
import { type Ecosystem, type Recogniser } from '../ecosystem.ts';
import { javaOptions, jvm } from '../jvm/jvm.ts';
import { javaLintLine, jdkRange, OPENJDK, wrapperOr } from '../jvm/project.ts';

const MAVEN: Program = { name: 'maven', version: 'mvn --version', lineLength: 1 };

const TARGET =
  /<(?:maven\.compiler\.(?:release|source|target)|java\.version|release|source|target)>(?:1\.)?(\d\d?)</g;
const REPORTS = 'target/surefire-reports/TEST-*.xml';
const FIND_FAILURES = `find . -path '*/${REPORTS}' -exec grep -lE '<(failure|error)[ />]' {} +`;
const JUDGE_REPORTS = `if [ -n "$(${FIND_FAILURES})" ]; then echo 'Tests have failed, although the build has succeeded.'; false; fi`;

const mavenRecogniser: Recogniser = {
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

export const maven: Ecosystem = {
  name: 'Maven',
  basedOn: jvm,
  recogniser: mavenRecogniser,
  programs: [MAVEN],
  // A plugin has its name in `<artifactId>`, above its configuration.
  buildFormat: { names: ['pom.xml'], sectionLine: /<artifactId>/, isDeclarative: true },
  files: {
    manifests: ['pom.xml'],
    dependencies: /pom\.xml/,
    build: ['pom.xml', 'mvnw', 'maven.config'],
    ignored: [
      '**/target/classes/',
      '**/target/test-classes/',
      '**/target/surefire-reports/',
      '**/target/maven-status/',
    ],
    cacheFolders: ['.m2', 'target'],
  },
  machine: {
    variables: ['MVNW_REPOURL'],
    toolchains: ['MAVEN_HOME', 'M2_HOME'],
    settings: [{ path: '.m2/settings.xml', keep: mavenMirrors }],
    etc: ['maven/m2.conf', 'maven/logging'],
    installationSigns: ['boot'],
  },
  home: { folders: { MAVEN_USER_HOME: '.m2' }, ...javaOptions('MAVEN_OPTS') },
  // Maven fetches parts of its plugins only when they run. It knows classes by their times and keeps those of deleted sources, so none is stored.
  buildCaches: [
    {
      markers: ['pom.xml'],
      extension: '.java',
      side: 'home',
      paths: ['.m2/repository'],
      // Maven never fetches a version again, also from a folder of the repository.
      inputs: /\.(?:jar|pom)$/,
      prune: [
        'cd .m2/repository',
        // After `mvn install`, a module's old jar could stand in for its sources.
        `find . -mindepth 2 -name maven-metadata-local.xml | sort -r | while read -r file; do rm -rf "$(dirname "$file")"; done`,
        // Maven remembers a failed download for a day.
        String.raw`find . \( -name '*.lastUpdated' -o -name resolver-status.properties \) -delete`,
      ].join(' && '),
    },
  ],
  output: {
    prefix: /\[(?:ERROR|INFO)\]/,
    noise: /To see the full stack trace|Re-run Maven|For more information about the errors|\[Help \d/,
    wrongVersion: /Detected (?:JDK|Maven) version|requires Maven version/,
  },
};

function mavenMirrors(text: string): string {
  const mirrors = /<mirrors>.*?<\/mirrors>/s.exec(text.replaceAll(/<!--.*?-->/gs, ''))?.[0];
  return mirrors === undefined ? '' : `<settings>${withoutLogins(mirrors)}</settings>\n`;
}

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
