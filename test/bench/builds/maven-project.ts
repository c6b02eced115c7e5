import { type Project } from './project.ts';

const MAVEN = 'mvn --batch-mode --no-transfer-progress test';

const artifact = (group: string, name: string, version: string) =>
  `<groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>`;
const plugin = (name: string, version: string) =>
  `<plugin>${artifact('org.apache.maven.plugins', `maven-${name}-plugin`, version)}</plugin>`;

const testFile = (name: string, expected: string) => `package quotes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ${name}Test {
  @Test
  void quoteHas${name}() {
    assertTrue(Quote.of(7).contains(${JSON.stringify(expected)}));
  }
}
`;

export const mavenProject: Project = {
  title: 'Maven project',
  description: 'A Java library uses Gson and JUnit 5.',
  files: {
    '.gitignore': 'target\n',
    'pom.xml': `<project>
  <modelVersion>4.0.0</modelVersion>
  ${artifact('com.example', 'quotes', '1.0.0')}
  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency>${artifact('com.google.code.gson', 'gson', '2.11.0')}</dependency>
    <dependency>${artifact('org.junit.jupiter', 'junit-jupiter', '5.11.4')}<scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      ${plugin('resources', '3.3.1')}
      ${plugin('compiler', '3.13.0')}
      ${plugin('surefire', '3.5.2')}
    </plugins>
  </build>
</project>
`,
    'src/main/java/quotes/Fees.java':
      'package quotes;\n\nclass Fees {\n  static final int FEE1 = 0;\n  static final int FEE2 = 0;\n}\n',
    'src/main/java/quotes/Quote.java': `package quotes;

import com.google.gson.Gson;
import java.util.Map;

public class Quote {
  public static String of(int id) {
    return new Gson().toJson(Map.of("id", id, "fee1", Fees.FEE1, "fee2", Fees.FEE2));
  }
}
`,
    'src/test/java/quotes/IdTest.java': testFile('Id', '"id":7'),
  },
  source: 'src/main/java/quotes/Fees.java',
  test: (fee) => ({
    path: `src/test/java/quotes/Fee${fee}Test.java`,
    text: testFile(`Fee${fee}`, `"fee${fee}":5`),
  }),
  suite: MAVEN,
  only: (fee) => `${MAVEN} -Dtest=Fee${fee}Test`,
};
