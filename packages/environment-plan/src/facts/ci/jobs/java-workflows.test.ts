import { expect, test } from 'vitest';
import { job, translate, workflow } from '../../../testing/translate.ts';

const ofSteps = (steps: readonly string[], files: object) =>
  translate({ ...files, ...workflow({ test: job(steps) }) });

test.each([
  ['mvn -B verify', true],
  ['./mvnw spotless:check test', true],
  ['./gradlew check', true],
  ['./gradlew check -x test', false],
  ['mvn verify -DskipTests', false],
  ['mvn spotless:check', false],
])('whether %s runs tests: %s', (command, isTest) => {
  const { plan } = ofSteps([command], { 'pom.xml': '' });
  expect(plan?.checks.map(({ name, isLinter }) => [name, isLinter])).toEqual(
    isTest ? [[command, undefined]] : undefined,
  );
});

test('a wrapper gets its tool, also in a folder that is recognised for another one', () => {
  const wrapper = { 'gradle/wrapper/gradle-wrapper.properties': 'distributionUrl=gradle-8.10.2-bin.zip' };
  const { plan } = ofSteps(['./gradlew build'], { 'pom.xml': '', 'build.gradle': '', ...wrapper });
  expect(plan?.tools.map(({ spec }) => spec)).toContain('gradle=8');
});

test('of two builds in one folder, only the recognised one runs', () => {
  const jobs = workflow({ gradle: job(['./gradlew build']), maven: job(['mvn -B verify']) });
  const translation = translate({ 'pom.xml': '', 'build.gradle': '', ...jobs });
  expect(translation).toMatchObject({
    plan: { checks: [{ run: 'mvn -B verify' }] },
    leftOut: [{ text: 'job gradle', reason: 'second_build' }],
  });
});

test('a lint command that runs through a wrapper is not named as not run', () => {
  const { plan } = ofSteps(['./mvnw -B verify'], { 'pom.xml': '' });
  expect(plan?.recognised.join()).not.toContain('Not run');
});

test.each([
  [['mvn test', 'mvn -B package', 'mvn verify sonar:sonar -Dsonar.projectKey=a'], ['mvn verify']],
  [
    ['mvn test -Pslow', 'mvn verify'],
    ['mvn test -Pslow', 'mvn verify'],
  ],
  [['mvn -B sonar:sonar', 'mvn test coveralls:report'], ['mvn test']],
  [['gradle build sonar --scan'], ['gradle build']],
])('%j runs each phase once, and uploads nothing', (steps, runs) => {
  const { plan } = ofSteps(steps, {});
  expect([plan?.setup, plan?.checks.map(({ run }) => run)]).toEqual([undefined, runs]);
});

test.each(['maven:3.9-eclipse-temurin-17', 'gradle:8.5-jdk17', 'openjdk:17-slim'])(
  '%s has Java 17',
  (container) => {
    const { plan } = translate(workflow({ test: job(['mvn test'], { container }) }));
    expect(plan?.tools[0]?.spec).toBe('openjdk=17');
  },
);
