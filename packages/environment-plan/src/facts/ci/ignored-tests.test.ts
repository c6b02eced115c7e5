import { expect, test } from 'vitest';
import { findIgnoredTests } from './ignored-tests.ts';

const FILES = {
  '.github/workflows/ci.yml': `on: pull_request
jobs:
  lint:
    runs-on: ubuntu-latest
    steps:
      - run: npm run lint
  unit:
    runs-on: ubuntu-latest
    steps:
      - run: pip install pytest
      - run: pytest -q
`,
  '.gitea/workflows/shared.yml':
    'on: workflow_call\njobs:\n  unit:\n    steps:\n      - run: go test ./...\n',
  '.woodpecker.yml': 'steps:\n  unit:\n    image: node\n    commands:\n      - npm test\n',
};
const [WORKFLOW = '', SHARED = '', PIPELINE = ''] = Object.keys(FILES);
const STEP = '- run: pytest -q';

function compare(path: string, from: string | RegExp, to: string): string[] {
  const text = FILES[path as keyof typeof FILES];
  expect(text.replace(from, to)).not.toBe(text);
  return findIgnoredTests(new Map([[path, text]]), new Map([[path, text.replace(from, to)]])).map(
    ({ file }) => file,
  );
}

test.each([
  [WORKFLOW, STEP, `${STEP} || true`],
  [WORKFLOW, STEP, `${STEP} || echo "some tests fail"`],
  [WORKFLOW, STEP, `${STEP}; exit 0`],
  [WORKFLOW, STEP, '- run: |\n          set +e\n          pytest -q\n          echo done'],
  [WORKFLOW, STEP, `${STEP}\n        continue-on-error: true`],
  [WORKFLOW, STEP, `${STEP}\n        if: false`],
  [WORKFLOW, STEP, `${STEP}\n        id: unit\n        background: true\n      - cancel: unit`],
  [WORKFLOW, STEP, `- parallel:\n        ${STEP} || true`],
  [WORKFLOW, STEP, `# ${STEP}`],
  [WORKFLOW, STEP, '- run: echo skipped'],
  [WORKFLOW, 'unit:', 'unit:\n    if: ${{ false }}'],
  [WORKFLOW, 'unit:', 'unit:\n    continue-on-error: true'],
  [WORKFLOW, 'pull_request', 'workflow_dispatch'],
  [SHARED, './...', './... || true'],
  [PIPELINE, 'image: node', 'image: node\n    failure: ignore'],
  [PIPELINE, 'image: node', 'image: node\n    when:\n      event: manual'],
])('%s ignores its tests when %j becomes %j', (path, from, to) => {
  expect(compare(path, from, to)).toEqual([path]);
});

test.each([
  [STEP, '- run: make ci'],
  [STEP, `- parallel:\n        ${STEP}\n        - run: ruff check`],
  [STEP, `${STEP}\n        background: true`],
  [STEP, '- run: uv run pytest -q --cov'],
  [STEP, '- uses: acme/run-tests@v1'],
  [STEP, `${STEP} || (cat log; exit 1)`],
  [STEP, `${STEP} || pytest --last-failed`],
  [STEP, '- run: |\n          set +e\n          pytest -q\n          code=$?\n          exit $code'],
  [STEP, `${STEP}\n        if: needs.changes.outputs.code == 'true'`],
  [STEP, `${STEP}\n      - run: pytest slow\n        continue-on-error: true`],
  ['install pytest', 'install pytest || true'],
  ['run lint', 'run lint || true'],
  ['unit:', 'tests:'],
])('a workflow keeps its tests when %j becomes %j', (from, to) => {
  expect(compare(WORKFLOW, from, to)).toEqual([]);
});

test('a workflow that is deleted or renamed is not named, because another can run its tests', () => {
  const text = FILES['.github/workflows/ci.yml'];
  const before = new Map([[WORKFLOW, text]]);
  expect(findIgnoredTests(before, new Map())).toEqual([]);
  expect(findIgnoredTests(before, new Map([[SHARED, text]]))).toEqual([]);
});
