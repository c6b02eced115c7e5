/** Reads from commands and outputs why a check fails. */
import { type Check } from '@whoosh/repository-rules';
import { type Change } from '../change/change.ts';
import { mentions, stemOf } from '../change/changed-file.ts';
import { listsDependencies } from '../change/file-roles.ts';

const STATIC_TOOL =
  /lint|prettier|biome|\b(?:tsc|mypy|pyright|ruff|flake8|black|isort|rubocop|standard(?:rb)?|clippy|vet|staticcheck|(?:go|rust|sh)?fmt|format\w*|shellcheck|cppcheck|clang-tidy|checkstyle|spotless\w*|type-?check|types|knip|audit|cargo (?:check|build|doc)|go build|compileall)\b|^cmake | build(?: |$)/i;
const RUNS_TESTS =
  /\b(?:(?:py|unit|vi|c|next)test|jest|mocha|ava|tap|rspec|bats|tox|nox|prove|phpunit|gradlew? .*\b(?:build|check)|mvnw? .*\b(?:verify|package|install))\b|^\S*test|\b(?:npm|pnpm|yarn|bun|deno|run|make|just|rake|go|cargo|mvnw?|gradlew?|dotnet|node|(?:ba)?sh|python3?|ruby)\b(?! (?:vet|build|check|clippy|fmt)|.*(?:lint|mypy|flake8|ruff|black)).*test(?![:_-](?:types?|typecheck)\b)/;
const CANNOT_LOAD =
  /\.(?:c|cc|cpp|cxx|h|hpp):\d+:(?:\d+:)? (?:fatal )?error|undefined reference to|Undefined symbols|No rule to make target|Cannot find source file|^error\[E\d+\]|^error: cannot find|\[(?:build|setup) failed\]|COMPILATION ERROR|Compilation (?:failed|error)|\.java:\d+: error|Cannot find (?:module|package)|does not provide an export named|Named export .* not found|Failed to (?:load url|resolve import)|TSError|Test suite failed to run|\b(?:Import|ModuleNotFound|Load)Error\b|ERROR collecting|error occurred while loading|: (?:command )?not found$/m;
const STATIC_FINDING =
  /error TS\d+|TypeCheckError|\.pyi?:\d+(?::\d+)?:? (?:- )?(?:error\b|[EF]\d{3,4}\b)|^\s+\d+:\d+ +error |^vet: |Code style issues|[Ww]ould reformat|coverage.*(?:threshold|not reached)|threshold.*not met|\d+ offenses? detected|\bSC\d{4}\b|clippy::/m;
const TIMEOUT = /timed out|Timeout of \d+|Exceeded timeout|\*\*\*Timeout|Failed: Timeout|testTimeoutFailure/i;
const FAILED_ASSERTION = /AssertionError|AssertionFailed|ERR_ASSERTION|assertion.* failed|^\s*Expected:/im;
const MISSING = [
  /(?:Cannot find (?:module|package)|No module named|Failed to (?:load url|resolve import)|cannot load such file --|no required module provides package|missing go\.sum entry for module providing package) ['"]?([^\s'";]+)/g,
  /(?:unresolved import|undeclared crate or module|unlinked crate|can't find crate for) `(\w+)/g,
  /package ([\w.]+) does not exist/g,
  /fixture '(\w+)' not found/g,
  /cannot import name '\w+' from '([\w.]+)' \(.*site-packages/g,
  /([\w-]+): (?:command )?not found$/gm,
];

/** A linter, a formatter, a type check or a build. It runs no test. */
export function isStaticCheck({ name, run }: Pick<Check, 'name' | 'run'>): boolean {
  if (name !== run && /^(?:\w+ )?(?:unit|tests?)$/i.test(name)) return false;
  const isNamedStatic = name !== run && STATIC_TOOL.test(name) && !/test/i.test(name);
  return run
    .split(/&&|[;|\n]/)
    .map((command) => command.trim())
    .filter((command) => !/^(?:$|(?:cd|export|set|source|\.|mkdir|echo|true)(?: |$))/.test(command))
    .every((command) => (isNamedStatic || STATIC_TOOL.test(command)) && !RUNS_TESTS.test(command));
}

/** Whether the output shows code that does not compile, or an import that fails. */
export function cannotLoad(output: string): boolean {
  return CANNOT_LOAD.test(output);
}

export function hasStaticFinding(output: string): boolean {
  // These runners compile a test before they run it.
  return STATIC_FINDING.test(output) && !/TSError|Test suite failed to run/.test(output);
}

export function isOnlyTimeout(output: string, withChange: string): boolean {
  const known = new Set(withChange.split('\n').map(withoutNumbers));
  // The title of a test can have these words too.
  const lines = output
    .split('\n')
    .filter((line) => TIMEOUT.test(line) && /\d ?m?s\b|Timeout|\dm\d/.test(line));
  return lines.some((line) => !known.has(withoutNumbers(line))) && !FAILED_ASSERTION.test(output);
}

/** The name of a package that the output misses, when the change has other dependencies than the base. */
export function findMissingDependency(output: string, { files }: Change): string | undefined {
  if (!files.some(({ path }) => listsDependencies(path))) return undefined;
  const paths = files
    .map(({ path }) => path)
    .filter((path) => !/(?:^|\/)(?:vendor|node_modules)\//.test(path));
  const manifests = files.filter(({ path }) => path.endsWith('Cargo.toml'));
  const isOwn = (name: string): boolean => {
    const last =
      name
        .replace(/\.(?:[cm]?[jt]sx?|json|rb)$/, '')
        .split(/[./]/)
        .at(-1) ?? '';
    const isCrate = manifests.some(({ before = '' }) =>
      before.replaceAll('-', '_').includes(`name = "${name}"`),
    );
    // A file may have the name of the package that it wraps, so a bare name must be at the top of the sources.
    const isFile = (path: string) =>
      /[./]/.test(name)
        ? mentions(path, last)
        : [path, path.replace(/^(?:src|lib)\//, '')].some(
            (each) => stemOf(each.split('/')[0] ?? '') === name,
          );
    return /^(?:\.|@\/|~\/|(?:crate|super|self)$)/.test(name) || isCrate || paths.some(isFile);
  };
  return MISSING.flatMap((pattern) => [...output.matchAll(pattern)].map(([, name = '']) => name)).find(
    (name) => !isOwn(name),
  );
}

function withoutNumbers(line: string): string {
  return line.replaceAll(/[\d.✔✖✓×]|not /g, '');
}
