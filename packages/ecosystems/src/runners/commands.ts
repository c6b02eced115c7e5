/** What a command line says about the runners that it starts. */
import { RUNNERS } from './list.ts';
import { OTHER_COMMANDS, RUNNER_WRAPPER } from './other-tools.ts';
import { findAll } from './report.ts';

const COMMANDS = [...RUNNERS.flatMap(({ command }) => command?.source ?? []), RUNNER_WRAPPER.source].join(
  '|',
);
/** Example: `npx jest --ci`, but not `cat jest.config.js`. */
const STARTS_RUNNER = new RegExp(String.raw`\b(?:${COMMANDS})(?![\w./-])`);
/** Example: `node node_modules/mocha/bin/_mocha`. */
const NAMES_RUNNER = new RegExp(String.raw`(?:\b|_)(?:${COMMANDS}|${OTHER_COMMANDS.source})\b`);
/** Examples: `-failfast` and `--bail=1`, but not `--bail=0`. */
const FAIL_FAST = /(?:^|\s)(?:--?fail-?fast|--bail)\b(?![= ](?:0|false))/;

/** Examples: `cmake -S . -B out` and `npm run build`. */
const BUILD_COMMAND = /^cmake | build(?: |$)/i;
/** Examples: `make build` and `tsc`, but not `tsc --noEmit`. */
const MAY_BUILD = /build|compile|\btsc\b(?!.*noEmit)/;

/** A script or target with `test` in its name, such as `./test.sh` and `npm run test:unit`, but not `npm run test:types`. */
const TEST_SCRIPT =
  /^\S*test|\b(?:npm|pnpm|yarn|bun|deno|run|make|just|rake|composer|go|cargo|mvnw?|gradlew?|dotnet|node|(?:ba)?sh|python3?|ruby)\b(?! (?:vet|build|check|clippy|fmt)|.*(?:lint|mypy|flake8|ruff|black)).*test(?![:_-](?:types?|typecheck)\b)/;

/** Examples: `./run`, `tests/all.sh` and `node a.js`, but not `tests/a.c: wrong`. */
const STARTS_SCRIPT = /^(?:\.?\.\/\S+(?<!:)|\w+\/\S+(?<!:)|(?:ba)?sh|node|python3?|ruby)(?: |$)/;

/** A package manager prints the script that it runs, as in `> eslint . && mocha`. Gradle's `> Task :test` and Jest's `> 7 | code` are none. */
const PRINTED_SCRIPT = /^[>$] (?!Task |\d+ \|)(.+)$/;

/** Whether the command starts a runner whose results WHOOSH would see. */
export function startsRunner(command: string): boolean {
  return STARTS_RUNNER.test(command);
}

/** Whether the command names any runner, or a script for tests. */
export function mayRunTests(command: string): boolean {
  return NAMES_RUNNER.test(command) || TEST_SCRIPT.test(command);
}

/** Whether a line of output looks like a command that starts a file of the repository. */
export function startsScript(line: string): boolean {
  return STARTS_SCRIPT.test(line);
}

export function isBuildCommand(command: string): boolean {
  return BUILD_COMMAND.test(command);
}

/** Whether the command can leave files that later tests need. */
export function mayBuild(command: string, isLinter = false): boolean {
  return MAY_BUILD.test(command) || (!isLinter && command.includes('make'));
}

export function stopsAtFirstFailure(command: string): boolean {
  return FAIL_FAST.test(command) || RUNNERS.some(({ failFast }) => failFast?.test(command));
}

/** Returns the scripts that an output shows as started. */
export function printedScripts(lines: readonly string[]): string[] {
  return findAll(lines, PRINTED_SCRIPT);
}
