import { type Runner } from '../runner.ts';
import { functionNames, joinWords } from '../words.ts';
import { readPytest } from './output.ts';

/** A command without a redirection or an option that hides the summary, such as `uv run pytest -q`. */
const ALWAYS_REPORTS =
  /^(?!.*(?:[>|]| -qq| --(?:co\b|collect-only|version|help)))(?:.*(?: -m| run|&&) |\S*\/)?py\.?test(?: |$)/;

export const pytest: Runner = {
  name: 'pytest',
  command: /py\.?test/,
  variables({ folder, titles }, present) {
    const functions = functionNames(titles);
    const usual = `--junitxml="${folder}/pytest.xml" --continue-on-collection-errors`;
    const chosen = functions && `-k "${functions.join(' or ')}"`;
    return { PYTEST_ADDOPTS: joinWords(present['PYTEST_ADDOPTS'], usual, chosen) };
  },
  choice: { by: 'name', files: /\.py$/ },
  readers: [readPytest],
  hasExitedEarly: ({ command, reports }) => reports.length === 0 && ALWAYS_REPORTS.test(command),
  // Example: `app.py::mypy`.
  names: { linter: /(?:::|› )(?:mypy(?:-status)?|flake-?8|ruff(?:::format)?|pylint|black)$/i },
  messages: {
    unloadedFile: /ERROR collecting/,
    failedFixture: /ERROR at setup of/,
    timeout: /Failed: Timeout/i,
    // Example: `pytest: error: unrecognized arguments: --cov=shop`.
    notInstalled: /error: unrecognized arguments: --[\w-]+/,
    // Example: `fixture 'mocker' not found`.
    missingDependency: /fixture '(\w+)' not found/,
    // Example: `ERROR test_a.py::test_rows`.
    failureHeading: /^ERROR\b/,
  },
  settings: {
    detection: /\bPYTEST_(?:CURRENT_TEST|VERSION)\b|['"]pytest['"] (?:not )?in sys\.modules/,
    // Example: `pytest.ini`.
    files: /^\.?pytest\.(?:ini|toml)$/,
    setupFiles: /^conftest\.py$/,
    // Examples: `[tool.pytest.ini_options]` and `[tool:pytest]`, each up to the next section.
    section: { files: ['pyproject.toml', 'setup.cfg'], pattern: /^\[tool[.:]pytest[^\n]*(?:\n(?!\[).*)*/gm },
  },
};
