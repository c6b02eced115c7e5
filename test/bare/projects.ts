/** Small projects without a `.whoosh.yaml`. Each has a bug, and a change with the fix and its test. */
type Files = Readonly<Record<string, string>>;

export interface Project {
  readonly base: Files;
  readonly change: Files;
  readonly needsCompiler: boolean;
  /** Whether WHOOSH must report that the tests run the changed lines. */
  readonly isMeasured: boolean;
  /** The machine lacks these programs too. */
  readonly hidden?: readonly string[];
}

function workflow(commands: readonly string[], job: object = {}): Files {
  const steps = [{ uses: 'actions/checkout@v4' }, ...commands.map((run) => ({ run }))];
  const jobs = { test: { 'runs-on': 'ubuntu-latest', ...job, steps } };
  return { '.gitea/workflows/ci.yml': JSON.stringify({ on: 'pull_request', jobs }) };
}

function nodeProject(
  dependencies: Files,
  sum: (operator: string) => string,
  more: Files = {},
): Pick<Project, 'base' | 'change'> {
  const test = (b: number): string =>
    `require('node:test')('adds ${b}', async () => require('node:assert').equal(await require('./sum.js')(1, ${b}), ${1 + b}));\n`;
  const manifest = JSON.stringify({ scripts: { test: 'node --test' }, dependencies });
  return {
    base: { ...more, 'package.json': manifest, 'sum.js': sum('-'), 'zero.test.js': test(0) },
    change: { 'sum.js': sum('+'), 'two.test.js': test(2) },
  };
}

const inDatabase = (operator: string): string => `module.exports = async (a, b) => {
  const pool = new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true });
  await pool.query("SELECT now() AT TIME ZONE 'Europe/Berlin'");
  return (await pool.query('SELECT $1::int ${operator} $2::int AS sum', [a, b])).rows[0].sum;
};
`;

const withAddon = (operator: string): string => `require('unix-dgram').createSocket('unix_dgram').close();
module.exports = (a, b) => a ${operator} b;
`;

const goTest = (name: string, body: string): string =>
  `package shop\n\nimport "testing"\n\nfunc Test${name}(t *testing.T) {\n${body}\n}\n`;

function goProject(
  imports: string,
  sum: (operator: string) => string,
  more: Files = {},
): Pick<Project, 'base' | 'change'> {
  const source = (operator: string): string =>
    `package shop\n\n${imports}\n\nfunc Sum(a, b int) int {\n${sum(operator)}\n}\n`;
  const test = (b: number): string =>
    goTest(`Adds${b}`, `if Sum(1, ${b}) != ${1 + b} { t.Fatal("wrong sum") }`);
  return {
    base: { 'go.mod': 'module shop\n\ngo 1.22\n', 'sum.go': source('-'), 'zero_test.go': test(0), ...more },
    change: { 'sum.go': source('+'), 'two_test.go': test(2) },
  };
}

/** The C compiler would reject this option. */
const WITH_MAKE = {
  ...workflow(['make test']),
  Makefile: 'export LDFLAGS := -X main.version=1\ntest:\n\tgo test -ldflags "$(LDFLAGS)" ./...\n',
};

const counter = (body: string): string =>
  `package shop\n\nimport "sync"\n\nvar lock sync.Mutex\nvar count int\n\nfunc Count() {\n${body}\n}\n`;

const extension = (operator: string): string => `#include <Python.h>
static PyObject *add(PyObject *self, PyObject *args) {
  long a, b;
  return PyArg_ParseTuple(args, "ll", &a, &b) ? PyLong_FromLong(a ${operator} b) : NULL;
}
static PyMethodDef methods[] = {{"add", add, METH_VARARGS}, {NULL}};
static PyModuleDef module = {PyModuleDef_HEAD_INIT, "shop", NULL, -1, methods};
PyMODINIT_FUNC PyInit_shop(void) { return PyModule_Create(&module); }
`;
const pythonTest = (b: number): string =>
  `import shop\n\ndef test_adds_${b}():\n    assert shop.add(1, ${b}) == ${1 + b}\n`;

/** Those without a compiler come first, because all share one cache. */
export const PROJECTS: Readonly<Record<string, Project>> = {
  postgres: {
    ...nodeProject(
      { pg: '8.16.3' },
      inDatabase,
      workflow(['npm install', 'npm test'], {
        services: { db: { image: 'postgres:17', env: { POSTGRES_PASSWORD: 'pw' }, ports: ['5432:5432'] } },
        env: { DATABASE_URL: 'postgres://postgres:pw@localhost:5432/postgres' },
      }),
    ),
    needsCompiler: false,
    isMeasured: true,
  },
  'go-net': {
    ...goProject('import _ "net"\nimport _ "os/user"', (operator) => `return a ${operator} b`, WITH_MAKE),
    needsCompiler: false,
    isMeasured: true,
    // Ubuntu refuses this program, so the build cache must be mounted without it.
    hidden: ['/usr/bin/unshare'],
  },
  'go-toolchain': {
    ...goProject('', (operator) => `return a ${operator} b`, {
      'go.mod': 'module shop\n\ngo 1.26.8\n',
      'untested/name.go': 'package untested\n\nfunc Name() string { return "shop" }\n',
    }),
    needsCompiler: false,
    isMeasured: true,
  },
  // The package has C++ sources, and no prebuilt binary.
  'npm-native': {
    ...nodeProject({ 'unix-dgram': '2.0.7' }, withAddon),
    needsCompiler: true,
    isMeasured: true,
  },
  // The new test asserts nothing by itself, so only the race detector can make it fail.
  'go-race': {
    base: {
      ...workflow(['go test -race ./...']),
      'go.mod': 'module shop\n\ngo 1.22\n',
      'count.go': counter('count++'),
      'one_test.go': goTest('Counts', 'if Count(); count == 0 { t.Fatal("not counted") }'),
    },
    change: {
      'count.go': counter('lock.Lock()\ndefer lock.Unlock()\ncount++'),
      'two_test.go': goTest(
        'CountsConcurrently',
        'done := make(chan bool)\ngo func() { Count(); close(done) }()\nCount()\n<-done',
      ),
    },
    needsCompiler: true,
    isMeasured: true,
  },
  cgo: {
    ...goProject(
      '// #include <stdlib.h>\nimport "C"',
      (operator) => `return a ${operator} int(C.abs(C.int(b)))`,
      WITH_MAKE,
    ),
    needsCompiler: true,
    isMeasured: true,
  },
  'python-extension': {
    base: {
      'setup.py':
        "from setuptools import Extension, setup\nsetup(name='shop', ext_modules=[Extension('shop', ['shop.c'])])\n",
      'shop.c': extension('-'),
      'tests/test_zero.py': pythonTest(0),
    },
    change: { 'shop.c': extension('+'), 'tests/test_two.py': pythonTest(2) },
    needsCompiler: true,
    isMeasured: false,
  },
};
