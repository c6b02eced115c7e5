import { TEST_CLASS_FILE } from '../conventions.ts';
import { type Language } from '../language.ts';

/** The languages of the JVM share their test frameworks and the layout of a project. */
export const jvm: Language = {
  name: 'Java, Kotlin, Scala and Groovy',
  endings: ['java', 'kt', 'kts', 'scala', 'groovy'],
  files: {
    tests: TEST_CLASS_FILE,
    testFolders: [[/(?:^|\/)src\/(?:it|[a-z]+Test)\//, 'src/integrationTest/Cart.kt']],
    productFolders: [
      [/^(?!(?:.*\/)?src\/(?:test|it)\/)(?:.*\/)?src\/main\//, 'src/main/java/test/Cart.java'],
    ],
  },
  grammars: [{ name: 'java', folder: 'jvm', files: /\.java$/ }],
  compileErrors: [
    [/^\[ERROR\].*:\[\d/, '[ERROR] /shop/CartTest.java:[4,5] cannot find symbol'],
    [/^e: /, 'e: file:///shop/CartTest.kt:4:5 Unresolved reference'],
  ],
  staticTools: [[/checkstyle|spotless\w*/, './gradlew spotlessCheck']],
  messages: {
    cannotLoad: [
      [/COMPILATION ERROR|Compilation (?:failed|error)/, '[ERROR] COMPILATION ERROR :'],
      [/\.java:\d+: error/, 'CartTest.java:3: error: cannot find symbol'],
    ],
    missingDependency: [[/package ([\w.]+) does not exist/, 'package org.mockito does not exist']],
    unreachable: [[/UnknownHostException/, 'java.net.UnknownHostException: db']],
    outOfMemory: [[/OutOfMemoryError/, 'java.lang.OutOfMemoryError: Java heap space']],
    failedAssertion: [[/AssertionError|AssertionFailed/, 'org.opentest4j.AssertionFailedError']],
  },
};
