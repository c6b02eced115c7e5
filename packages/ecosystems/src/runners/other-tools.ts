/** Tools without a folder: those that start runners, and runners of which WHOOSH knows only a name, a file or a message. */
import { type Runner, type RunnerSettings } from './runner.ts';

/** tox prints the output of the runner that it starts. */
export const RUNNER_WRAPPER = /tox/;

export const OTHER_COMMANDS = /nextest|tap|nox|prove|pest/;

export const OTHER_SETTINGS: RunnerSettings = {
  // Examples: `playwright.config.ts` and `tsconfig.spec.json`.
  files:
    /^(?:(?:karma|playwright|cypress)(?:[.-][\w.-]+)?\.(?:config|conf|workspace)\.\w+|\.taprc|nextest\.toml|tsconfig\.(?:test|spec)\.json)$/,
  manifestKey: 'tap',
};

export const OTHER_MESSAGES: Runner['messages'] = {
  // Examples: `make: *** [test] Error 127`, and Playwright without its browser.
  notInstalled: /\] Error 12[67]$|Executable doesn't exist/m,
  // ts-node prints this under any runner.
  compilesTests: /TSError/,
  // Example: `make[1]: *** [test] Error 2`.
  errorLine: /^[#\s]*g?make(?:\[\d+\])?: \*\*\*/,
  // Examples: `g++ -c a_test.cc`, `[ 50%] Building a_test.c.o` and `PASS a.test.js`.
  progressLine: /^\s*(?:\S*(?:cc|\+\+|clang) |\[ *\d+%\]|ok\b|PASS|✔|✓)/,
  // Example: `Redis is not running`.
  unreachable:
    /ServerSelection\w*Error|\b(?:database|postgres\w*|mysql|redis|mongo\w*) is (?:not (?:running|available|reachable)|unavailable|unreachable|down)/i,
};

/** The words before a program that pass all later words on to it, such as `env CI=1 timeout 10m ` and `uv run --frozen `. */
export const LAUNCHERS =
  /^(?:(?:env|exec|time|timeout|nice|xvfb-run|(?:ba)?sh(?! +-\w*c)|(?:uv|poetry|pipenv|pdm|hatch) run|bundle exec) +(?:(?:-|\d|\w+=)\S* +)*)*/;
