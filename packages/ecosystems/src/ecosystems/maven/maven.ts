import { withoutLogins } from '../common/settings.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { jvm } from '../jvm/jvm.ts';
import { javaOptions } from '../jvm/options.ts';
import { MAVEN, mavenRecogniser } from './recognise.ts';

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
  home: { folders: { MAVEN_USER_HOME: '.m2' }, derive: javaOptions('MAVEN_OPTS'), extended: ['MAVEN_OPTS'] },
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
