import { setupAction, type WorkflowFacts } from '../common/workflow.ts';
import { wrapperOr } from './project.ts';

export const workflow: WorkflowFacts = {
  extension: '.java',
  programs: /mvnw?|gradlew?|java/,
  actions: [
    setupAction(/\/setup-java@/, 'openjdk', 'java-version'),
    {
      uses: /^gradle\/(?:gradle-build-action|actions\/setup-gradle)@/,
      translate: ({ arguments: tasks }) => ({ run: tasks && `./gradlew ${tasks}` }),
    },
  ],
  image: { name: /^(?:openjdk|eclipse-temurin)$/, program: 'openjdk' },
  skipsTests: / -D(?:skipTests|maven\.test\.skip)(?!=false)| -x (?:test|check)\b/,
  choosesMembers: /^mvnw? .*-(?:pl|-projects)\b|^gradlew? .*\w:\w/,
  publishes:
    /mvnw? (?:.* )?(?:deploy|release:\w+|jib:build)|gradlew? (?:.* )?(?:publish(?!ToMavenLocal)\w*|jib)/,
  translate(command) {
    const [, tool, rest] = /^\.\/(mvn|gradle)w( .*)/s.exec(command) ?? [];
    return tool === undefined ? undefined : { run: [`${wrapperOr(`${tool}w`, tool)}${rest}`] };
  },
};
