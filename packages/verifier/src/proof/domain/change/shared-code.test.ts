import { expect, test } from 'vitest';
import { compareSharedCode } from './shared-code.ts';

const PYTHON = `"""Tests of the cart."""\nimport unittest\nfrom cart import total\n\nclass Cart(unittest.TestCase):\n    def test_sum(self):\n        assert total([1]) == 1\n`;
const SCRIPT = `import { total } from './cart.js';\ndescribe('cart', () => {\n  it('sums', () => {\n    expect(total([1])).toBe(1);\n  });\n});\n`;
const GO = `package cart\n\nimport (\n\t"testing"\n)\n\nfunc TestSum(t *testing.T) {\n\tcheck(t)\n}\n`;
const SET_UP = '    def setUp(self):\n        super().setUp()\n';

test.each([
  ['another docstring', 'same', PYTHON.replace('Tests of the cart.', '\nAll about\nthe cart.\n')],
  [
    'a class with its own setUp',
    'same',
    `${PYTHON}\nclass Fee(unittest.TestCase):\n${SET_UP}\n    def test_fee(self):\n        assert fee()\n`,
  ],
  ['a further imported name', 'same', PYTHON.replace('import total', 'import (\n    fee,\n    total,\n)')],
  [
    'a fixture of a new test',
    'same',
    `${PYTHON}\n@pytest.fixture\ndef user():\n    return 1\n\ndef test_user(user):\n    assert user\n`,
  ],
  ['a setUp in the old class', 'grown', PYTHON + SET_UP],
  [
    'a fixture that nobody names',
    'grown',
    `${PYTHON}\n@pytest.fixture(autouse=True)\ndef quiet():\n    patch()\n`,
  ],
  ['a definition that hides an import', 'grown', `${PYTHON}\ndef total(_):\n    return 1\n`],
  ['a decorator of the old class', 'grown', PYTHON.replace('class', '@patch("cart")\nclass')],
  ['an import from another module', 'changed', PYTHON.replace('from cart', 'from fake')],
])('in Python, %s leaves the shared code %s', (_, expected, after) => {
  expect(compareSharedCode('test_cart.py', PYTHON, after)).toBe(expected);
});

test.each([
  [
    'a suite with its own hook',
    'same',
    `${SCRIPT}describe('fee', () => {\n  beforeEach(reset);\n  it('charges', () => {});\n});\n`,
  ],
  ['a further imported name', 'same', SCRIPT.replace('{ total }', '{ fee, total }')],
  ['a mock', 'grown', `${SCRIPT}vi.mock('./cart.js');\n`],
  ['an import for its effects', 'grown', `import './patch.js';\n${SCRIPT}`],
])('in JavaScript, %s leaves the shared code %s', (_, expected, after) => {
  expect(compareSharedCode('cart.test.js', SCRIPT, after)).toBe(expected);
});

test('in Go, an import changes nothing, and an init function does', () => {
  expect(compareSharedCode('a_test.go', GO, GO.replace('\t"testing"', '\t"os"\n\t"testing"'))).toBe('same');
  expect(compareSharedCode('a_test.go', GO, `${GO}func init() {\n\tfee = 1\n}\n`)).toBe('grown');
});
