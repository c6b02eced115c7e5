import { expect, test } from 'vitest';
import { isShipped } from './shipped-files.ts';

test.each([
  ['src/testing/index.ts', 'package.json', '  "./testing": "./src/testing/index.js",', true],
  ['src/testing/index.ts', 'package.json', '  "test": "./src/testing/index.js",', false],
  ['src/testing/index.ts', 'src/main.ts', "export * from './testing';", true],
  ['src/testing/index.ts', 'src/main.test.ts', "import './testing';", false],
  ['src/shop/testing/cart.py', 'src/shop/api/main.py', 'from ..testing import cart', true],
  ['src/shop/testing/__init__.py', 'src/shop/main.py', 'import shop.testing', true],
  ['src/shop/testing/cart.py', 'src/shop/main.py', 'lazy from .testing import cart', true],
  ['src/shop/testing/__init__.py', 'src/shop/main.py', 'import other.testing', false],
  ['internal/testutil/db.go', 'main.go', '\t"a.io/shop/internal/testutil"', true],
  ['src/testing/mod.rs', 'src/lib.rs', 'pub mod testing;', true],
  ['src/testing/mod.rs', 'src/lib.rs', 'mod testing;', false],
  ['src/test_util.c', 'src/main.c', '#include "test_util.h"', true],
])('whether %s is shipped when %s has the line %j', (file, path, line, expected) => {
  expect(isShipped(file, [{ path, line }])).toBe(expected);
});
