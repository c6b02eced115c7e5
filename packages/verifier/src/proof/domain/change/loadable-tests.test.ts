import { expect, test } from 'vitest';
import { divideChange } from './change.ts';
import { withoutUnloadable } from './loadable-tests.ts';

function reduce(path: string, after: string, output: string) {
  const change = divideChange([{ path, before: undefined, after }], { commands: '', areNew: false });
  const text = withoutUnloadable(change, { edits: change.edits, removed: [] }, output)?.edits.get(path);
  return typeof text === 'string' ? text.replaceAll(/\n+/g, '\n').trim() : text;
}

const GO = 'func TestOld(t *testing.T) {\n\tOld()\n}';
const JAVA = '  @Test\n  void old() {\n    old();\n  }';
const RUST = '#[test]\nfn old() {\n    old();\n}';
const PYTHON = 'def test_old():\n    assert old()';

test.each([
  [
    'a_test.go',
    `func TestNew(t *testing.T) {\n\n\tif New() {\n\t}\n}\n${GO}`,
    './a_test.go:3:5: undefined: New',
    GO,
  ],
  [
    'a_test.go',
    `import (\n\t"os"\n)\n${GO}`,
    './a_test.go:2:2: "os" imported and not used',
    `import (\n)\n${GO}`,
  ],
  [
    'src/test/ATest.java',
    `class ATest {\n  @Test\n  void added() {\n    added();\n  }\n${JAVA}\n}`,
    '[ERROR] /run/src/test/ATest.java:[4,5] cannot find symbol',
    `class ATest {\n${JAVA}\n}`,
  ],
  [
    'tests/a.rs',
    `#[test]\nfn added() {\n    added();\n}\n${RUST}`,
    'error[E0425]: cannot find function\n --> tests/a.rs:3:5\nwarning: unused\n --> tests/a.rs:7:5',
    RUST,
  ],
  [
    'test_a.py',
    `from m import (\n  added,\n  old,\n)\n${PYTHON}`,
    "cannot import name 'added' from 'm'",
    `from m import (\n  \n  old,\n)\n${PYTHON}`,
  ],
  ['test_a.py', `from m.added import one\n${PYTHON}`, "No module named 'm.added'", PYTHON],
  ['test_a.py', `from m import old\n${PYTHON}`, "cannot import name 'old' from 'm'", undefined],
])('in %s, example %# keeps the tests that can be loaded', (path, text, output, rest) => {
  expect(reduce(path, text, output)).toBe(rest);
});
