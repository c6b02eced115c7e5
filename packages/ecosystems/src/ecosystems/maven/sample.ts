import { type Sample } from '../../sample.ts';
import { javaSamples } from '../jvm/sample-project.ts';

export const SAMPLES: readonly Sample[] = javaSamples('mvn', '--batch-mode --no-transfer-progress test', {
  'pom.xml': `<project>
  <modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>cart</artifactId><version>1</version>
  <properties><maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target></properties>
  <dependencies><dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency></dependencies>
</project>
`,
});
