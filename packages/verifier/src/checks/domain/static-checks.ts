/** Tells the checks that run tests from linters, type checks and builds. */
import { type Check } from '@whoosh/repository-rules';

const STATIC_TOOL =
  /lint|prettier|biome|\b(?:tsc|mypy|pyright|ruff|flake8|black|isort|rubocop|standard(?:rb)?|clippy|vet|staticcheck|(?:go|rust|sh)?fmt|format\w*|shellcheck|cppcheck|clang-tidy|checkstyle|spotless\w*|type-?check|types|knip|audit|cargo (?:check|build|doc)|go build|compileall)\b|^cmake | build(?: |$)/i;

const RUNS_TESTS =
  /\b(?:(?:py|unit|vi|c|next)test|jest|mocha|ava|tap|rspec|bats|tox|nox|prove|phpunit|gradlew? .*\b(?:build|check)|mvnw? .*\b(?:verify|package|install))\b|^\S*test|\b(?:npm|pnpm|yarn|bun|deno|run|make|just|rake|go|cargo|mvnw?|gradlew?|dotnet|node|(?:ba)?sh|python3?|ruby)\b(?! (?:vet|build|check|clippy|fmt)|.*(?:lint|mypy|flake8|ruff|black)).*test(?![:_-](?:types?|typecheck)\b)/;

/** A linter, a formatter, a type check or a build. It runs no test. */
export function isStaticCheck({ name, run, isLinter }: Pick<Check, 'name' | 'run' | 'isLinter'>): boolean {
  if (isLinter) return true;
  if (name !== run && /^(?:\w+ )?(?:unit|tests?)$/i.test(name)) return false;
  const isNamedStatic = name !== run && STATIC_TOOL.test(name) && !/test/i.test(name);
  return run
    .split(/&&|[;|\n]/)
    .map((command) => command.trim())
    .filter((command) => !/^(?:$|(?:cd|export|set|source|\.|mkdir|echo|true)(?: |$))/.test(command))
    .every((command) => (isNamedStatic || STATIC_TOOL.test(command)) && !RUNS_TESTS.test(command));
}

/** These checks, and the earlier ones that can build something for them. */
export function neededFor(all: readonly Check[], wanted: readonly Check[]): Check[] {
  const mayBuild = (check: Check) =>
    !isStaticCheck(check) || /build|make|compile|\btsc\b(?!.*noEmit)/.test(check.run);
  return all.filter(
    (check, index) =>
      wanted.includes(check) || (mayBuild(check) && all.slice(index).some((later) => wanted.includes(later))),
  );
}
