import { HASH_COMMENTS } from '../conventions.ts';
import { type Language } from '../language.ts';
import { type Patterns } from '../patterns.ts';
import { docExamples } from './doc-examples.ts';
import { imports } from './imports.ts';

const LAZY_IMPORT = /^([ \t]*)lazy (import|from)\b/gm;
const missingModule: Patterns = [[/No module named ['"]?([^\s'";]+)/, "No module named 'yaml'"]];

export const python: Language = {
  name: 'Python',
  endings: ['py'],
  indexFile: '__init__',
  files: { snapshots: [[/\.ambr$/, 'test_cart.ambr']] },
  comments: HASH_COMMENTS,
  docExamples,
  imports,
  grammars: [{ name: 'python', mask: (text) => text.replaceAll(LAZY_IMPORT, '$1$2     ') }],
  importStatements: [
    [/^from (?<module>\S+) import (?:\([^)]*\)|.*)/, 'from shop.cart import total'],
    [/^import (?<module>[\w.]+)(?: as .*|$)/, 'import shop.cart as cart'],
  ],
  staticTools: [[/mypy|pyright|ruff|flake8|black|isort|compileall/, 'ruff check .']],
  messages: {
    cannotLoad: [[/\b(?:Import|ModuleNotFound)Error\b/, "ImportError: cannot import name 'total'"]],
    missingName: [
      [/(?:name|attribute|keyword argument) [`'"](\w+)/, "module 'cart' has no attribute 'total'"],
    ],
    wrongArguments: [
      [
        /(\w+)(?:\.__(?:init|new)__)?\(\) (?:missing \d+ required|takes .*argument|got (?:multiple values|some positional|an unexpected))/,
        "fee() missing 1 required positional argument: 'rate'",
      ],
    ],
    missingExport: [[/cannot import name '(\w+)'/, "cannot import name 'total' from 'cart'"]],
    missingModule,
    missingDependency: [
      ...missingModule,
      [
        /cannot import name '\w+' from '([\w.]+)' \(.*site-packages/,
        "cannot import name 'Self' from 'attrs' (/venv/site-packages/attrs/__init__.py)",
      ],
    ],
    missingFile: [[/No module named/, "No module named 'cart'"]],
    notInstalled: [[/No module named \S+/, "No module named 'yaml'"]],
    missingSetting: [[/KeyError: '[A-Z]+_[A-Z\d_]+'|ImproperlyConfigured/, "KeyError: 'SECRET_KEY'"]],
    outOfMemory: [[/\bMemoryError\b/, 'MemoryError']],
    failedAssertion: [[/AssertionError/, 'AssertionError: 2 != 3']],
    staticFinding: [
      [/\.pyi?:\d+(?::\d+)?:? (?:- )?(?:error\b|[EF]\d{3,4}\b)/, 'cart.py:3:5: F821 undefined name'],
      [/[Ww]ould reformat/, 'would reformat cart.py'],
    ],
    findingLine: [[/^[Ww]ould reformat /, 'would reformat cart.py']],
  },
};
