import { type Language } from '../language.ts';

/** These languages share their test frameworks and the layout of a project. */
export const jvm: Language = {
  name: 'Java, Kotlin, Scala and Groovy',
  endings: ['java', 'kt', 'kts', 'scala', 'groovy'],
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
