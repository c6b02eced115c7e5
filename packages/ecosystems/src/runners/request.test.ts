import { expect, test } from 'vitest';
import { runnerRequest, withRunnerOptions } from './request.ts';

const REPEAT = runnerRequest('/reports', { only: ['Cart › test_adds'], isRepeat: true });
const GRADLE = `--no-build-cache cleanTest --continue test --tests 'Cart'`;
const MAVEN = `test '-Dtest=Cart' -Dsurefire.failIfNoSpecifiedTests=false -DfailIfNoTests=false`;

test.each([
  'TOOL WORDS',
  '"$(./TOOLw --version >/dev/null 2>&1 && echo ./TOOLw || echo TOOL)" WORDS',
  'cd app && ../TOOLw WORDS',
  'sh ./TOOLw WORDS',
  '"$HOME/bin/TOOL" WORDS',
  '${PROGRAM:-TOOL} WORDS',
  'env CI=1 timeout 10m TOOL WORDS',
  '(cd app && TOOL WORDS) 2>&1',
  'TOOL WORDS 2>&1 | tee log',
  'set -e\nTOOL WORDS\necho done',
  'if test -f a; then ./TOOLw WORDS; else TOOL WORDS; fi',
])('Gradle and Maven repeat only the chosen class in %j', (form) => {
  const line = (tool: string, words: string) => form.replaceAll('TOOL', tool).replaceAll('WORDS', words);
  expect(withRunnerOptions(line('gradle', 'test'), REPEAT)).toBe(line('gradle', GRADLE));
  expect(withRunnerOptions(line('mvn', 'test'), REPEAT)).toBe(line('mvn', MAVEN));
});

test.each([
  ['uv run --frozen python -B -m unittest', ' -v -k test_adds'],
  ['.venv/bin/python manage.py test --verbosity 2', ' -k test_adds'],
  ['~/.cargo/bin/cargo test --no-fail-fast', ' -- test_adds'],
  ['gradle --continue jacocoTestReport', ''],
  ['echo gradle test', ''],
  ['npm run ctest', ''],
  ['sh -c "cd build && ctest"', ''],
  ['./gradle-tests.sh test', ''],
  ['./run-mvn test', ''],
])('%s gets %j', (line, added) => {
  expect(withRunnerOptions(line, REPEAT)).toBe(line + added);
});

test('a runner in an inner shell gets its options, unless the outer shell expands the script', () => {
  const line = (options: string) => String.raw`bash -c 'python -m unittest${options} | tee '\''a b'\'''`;
  expect(withRunnerOptions(line(''), REPEAT)).toBe(line(' -v -k test_adds'));
  expect(withRunnerOptions('sh -c "mvn test $A"', REPEAT)).toBe('sh -c "mvn test $A"');
});
