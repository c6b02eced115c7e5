import { expect, test } from 'vitest';
import { doubtAbout } from './test-doubts.ts';

const folder = 'docs/kickoff/7-tea';
const TESTS = `${folder}/acceptance`;

test.each([
  ['node a.mjs', 0, '', false, 'passes before'],
  ['node a.mjs', 0, '', true, undefined],
  ['node a.mjs', null, '', false, 'did not end'],
  ['bats a.sh', 127, 'sh: 1: bats: not found', false, 'bats is not installed'],
  ['./tea', 127, 'sh: 1: ./tea: not found', false, undefined],
  ['sh a.sh', 127, 'a.sh: 1: tea: not found', false, undefined],
  ['sh a.sh', 7, 'curl: (7) Failed to connect to localhost port 3000', false, undefined],
  ['sh a.sh', 2, `${TESTS}/a.sh: 3: Syntax error: end of file unexpected`, false, 'syntax error'],
  ['node a.mjs', 1, `SyntaxError: Unexpected end of JSON input\n at ${TESTS}/a.mjs`, false, undefined],
])('in a new project, %s with the exit code %s and the output %j', (run, exitCode, output, isBuilt, text) => {
  expect(doubtAbout({ run, exitCode, output }, { folder, isBuilt, documents: {} })).toEqual(
    text && expect.stringContaining(text),
  );
});

const FACTS = {
  folder,
  isBuilt: false,
  documents: {
    seminal_decision_record:
      'A `User` likes a `Post`. Add `Like` with the table `likes` to app/models.py, app/ranking.py, src/cart.js, the command `top` and the package markdown.',
    gate_tests: 'import requests',
  },
  application: {
    paths: ['app/__init__.py', 'app/models.py', 'src/shop.js'],
    defined: ['User', 'user', 'Post'],
  },
};
const SETUP = '____ ERROR at setup of test_like ____\n';
const judge = (output: string) => doubtAbout({ run: 'sh a.sh', exitCode: 1, output }, FACTS);

test.each([
  'AssertionError: 0 != 1',
  "TypeError: 'NoneType' object is not subscriptable",
  "ERROR collecting a.py\nE   ImportError: cannot import name 'Like' from 'app.models' (/x/app/models.py)",
  "ModuleNotFoundError: No module named 'app.ranking'",
  "ModuleNotFoundError: No module named 'markdown'",
  `Error [ERR_MODULE_NOT_FOUND]: Cannot find module '/x/src/cart.js' imported from /x/${TESTS}/a.mjs`,
  'a.sh: 1: top: not found',
  'sh: 0: cannot open tea.sh: No such file',
  `${SETUP}E   sqlalchemy.exc.OperationalError: (sqlite3.OperationalError) no such table: likes`,
  `${SETUP}E   AttributeError: 'Post' object has no attribute 'likes'`,
  `${SETUP}E   assert 404 == 302`,
])('in an application, a test rightly fails with %j', (output) => {
  expect(judge(output)).toBeUndefined();
});

test.each([
  [`${SETUP}E       fixture 'client' not found`, 'no fixture client'],
  [`${SETUP}E   RuntimeError: Working outside of application context.`, 'before its first case'],
  [
    `${SETUP}E   sqlalchemy.exc.OperationalError: (sqlite3.OperationalError) no such table: user`,
    'before its first',
  ],
  [
    '  File "a.py", line 9, in setUp\nTypeError: create_app() takes 0 positional arguments',
    'before its first',
  ],
  ["ModuleNotFoundError: No module named 'app'", 'does not find app'],
  ["ModuleNotFoundError: No module named 'requests'", 'requests is missing'],
  ["ImportError: cannot import name 'User' from 'app' (/x/app/__init__.py)", 'import of User'],
  ["Error: Cannot find module '/x/docs/kickoff/src/cart.js'", 'from its folder'],
  ['a.sh: 1: jq: not found', 'jq is missing'],
  ['Error: connect ECONNREFUSED 127.0.0.1:5432', 'reaches no server'],
  ["KeyError: 'SECRET_KEY'", 'lacks a setting'],
])('in an application, a test goes back after %j', (output, text) => {
  expect(judge(output)).toContain(text);
});
