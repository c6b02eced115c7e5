/** Tells lint and type commands from others, by their words alone. */

/** The names of scripts, make targets and tox environments. */
export const LINT_NAME =
  /(^|[-_:./])(\w*lint(er|ing)?|type-?check(ing)?|check[-_:]?types|types[-_:]check|tsc|mypy|pyright|flake8|ruff|clippy|vet|pep8|(fmt|format|prettier|style)[-_:]?check|check[-_:]?(fmt|format(ting)?|style))($|[-_:.])|^(test:)?typ(es|ing)$/i;
/** Such a name or option changes files or never ends, so it is no check. */
export const NO_CHECK = /(^|[-_:])(fix|write|watch|staged|install|deps|setup|commitlint)($|[-_:])/;
const CHANGING_OPTION =
  / --(fix|write|apply|watch)(?![\w-]*(=false|-dry-run))\b|^(prettier|tsc|gofmt)\b.* -w\b/;

/** What starts a program of the project's dependencies. */
const LAUNCHER =
  /^(npx|bunx|uvx|pipx run|(npm|pnpm|yarn) exec|(uv|poetry|pdm|pipenv|hatch) run|bundle exec|python[\d.]* -m)( +(--(group|extra|with|python) +\S+|-\S*))* +/;
const LINTER =
  /^(\w*lint(-\w+)?|golangci-lint|markdownlint-cli2|standard|xo|tsd|(vue-)?tsc|svelte-check|biome (check|ci|lint)|deno (lint|check)|ruff(?! format)|flake8|mypy|(based)?pyright|ty check|pycodestyle|pydocstyle|pyflakes|bandit|codespell|go vet|staticcheck|cargo( \+\S+)? (clippy|check)|shellcheck|cppcheck|clang-tidy|rubocop|phpstan|phpcs|(pre-commit|prek) run)(@\S+)?( |$)/;
const FORMAT_CHECK =
  /^(prettier|oxfmt|dprint|black|isort|ruff format|cargo( \+\S+)? fmt|rustfmt|deno fmt|terraform fmt|clang-format)\b.* (-c|-l|-{0,2}check(-only)?|--list-different|--dry-run)( |$)|\b(gofmt|goimports|gofumpt)( -s)? -[ld]\b/;
/** Goals of Maven, and tasks of Gradle. */
export const JAVA_LINTER =
  /^((checkstyle|spotless|pmd|spotbugs|fmt|ktlint):check|spotlessCheck|(checkstyle|pmd|spotbugs)(Main|Test)|detekt|ktlintCheck|lint)$/;
/** Words and quoted words, without variables, pipes and redirections. */
const PLAIN = /^([\w@%+=:,./* -]|"[\w@%+=:,./*{} -]*"|'[\w@%+=:,./*{} -]*')+$/;
const PLAIN_CHARACTERS_MAX = 150;
/** The only way to make gofmt fail. */
export const GOFMT_CHECK = /^test -z "\$\(gofmt( -s)? -l( -s)? \.\)"$/;

export function withoutLauncher(command: string): string {
  return command
    .replace(/^(\w+=\S* +)+/, '')
    .replace(LAUNCHER, '')
    .replace(/^(\.\/)?node_modules\/\.bin\//, '');
}

/** Whether it starts a well-known linter, type checker or formatter that only checks. */
export function startsLinter(command: string): boolean {
  const bare = withoutLauncher(command);
  return LINTER.test(bare) || FORMAT_CHECK.test(bare);
}

export function changesFiles(command: string): boolean {
  return CHANGING_OPTION.test(withoutLauncher(command));
}

/** It also knows scripts and targets by their names. */
export function isLintCommand(command: string): boolean {
  if (changesFiles(command) || command.endsWith(' --version')) return false;
  const bare = withoutLauncher(command);
  const [program = '', ...words] = bare.split(/ +/).filter((word) => !word.startsWith('-'));
  // Projects bind their linters to these two.
  if (/^(\.\/)?(mvnw?|gradlew?)$/.test(program))
    return words.some((word) => JAVA_LINTER.test(word) || word === 'verify' || word === 'check');
  if (/^(npm|pnpm|yarn|bun|go)$/.test(program) && /^(i|ci|add|get|global|install)$/.test(words[0] ?? ''))
    return false;
  const isRunner = /^(npm|pnpm|yarn|bun|make|just|task|tox|nox|composer|rake|(ba)?sh)$/.test(program);
  const names = isRunner ? words : program.includes('/') ? [program] : [];
  return (
    startsLinter(bare.replace(/^(pnpm|yarn) +/, '')) ||
    names.some((name) => LINT_NAME.test(name) && !NO_CHECK.test(name))
  );
}

/** Only a plain command may become a check. */
export function isPlain(command: string): boolean {
  if (GOFMT_CHECK.test(command)) return true;
  return command.length <= PLAIN_CHARACTERS_MAX && PLAIN.test(command) && !/^\w+=/.test(command);
}

/** The commands of a script. It does not know quotes, but a command with half of a quoted text is not plain. */
export function commandsOf(script: string): string[] {
  return script
    .replaceAll(/\\\n/g, ' ')
    .split(/\n|&&/)
    .map((line) =>
      line
        .replace(/(^|\s)#.*/, '')
        .replaceAll(/\s+/g, ' ')
        .trim(),
    )
    .filter((line) => line !== '');
}
