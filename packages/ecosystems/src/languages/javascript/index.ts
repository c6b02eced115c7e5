import { type Language } from '../language.ts';
import { type Patterns } from '../patterns.ts';

const ENDINGS = ['js', 'jsx', 'cjs', 'mjs', 'ts', 'tsx', 'cts', 'mts'];
export const SCRIPT_FILE = new RegExp(String.raw`\.(?:${ENDINGS.join('|')})$`);
/** Example: `require('node:assert').equal(…)`. */
const INLINE_ASSERT_IMPORT = /(?<!= )require\(['"](?:node:)?assert(?:\/strict)?['"]\)(?=[.(])/g;

/** The grammar lacks `export type * from`. */
const mask = (text: string): string => text.replaceAll(/\bexport type \*/g, 'export      *');

const missingModule: Patterns = [
  [/Cannot find (?:module|package) ['"]?([^\s'";]+)/, "Cannot find package 'zod'"],
  [/Failed to (?:load url|resolve import) ['"]?([^\s'";]+)/, 'Failed to resolve import "zod"'],
];

export const javascript: Language = {
  name: 'JavaScript and TypeScript',
  endings: ENDINGS,
  indexFile: 'index',
  files: {
    tests: [[/[._-]cy\.\w+$/, 'cart.cy.ts']],
    typeTests: [[/(?:-d|\btypes?(?:\b.*)?)\.[cm]?tsx?$/, 'cart.test-d.ts']],
    testFolders: [[/(?:^|\/)cypress\//, 'cypress/cart.js']],
    helperFolders: [[/(?:^|\/)tap-snapshots\//, 'tap-snapshots/cart.cjs']],
  },
  comments: { line: '//', directives: [[/\/\/(?: ?@|\/ ?<reference)/, '// @vitest-environment jsdom']] },
  imports: 'relative paths',
  hasIndependentTestFiles: true,
  hasInlineTests: true,
  // Only in a `.ts` file, `<A>b` is a cast. The other grammar also reads JavaScript with the types of Flow.
  grammars: [
    { name: 'typescript', folder: 'javascript', files: /\.[cm]?ts$/, mask },
    { name: 'tsx', folder: 'javascript', mask },
  ],
  rewrite: (text) => text.replaceAll(INLINE_ASSERT_IMPORT, ({ length }) => 'assert'.padStart(length)),
  importStatements: [
    [/^import\b[^;'"]*['"](?<module>[^'"]+)['"];?/, "import { total } from './cart.js';"],
    [
      /^(?:const|let|var) [^=;]+= require\([^)'"]*['"](?<module>[^'"]+)['"][^)]*\)[.\w]*;?/,
      "const { total } = require('./cart');",
    ],
  ],
  staticTools: [[/\w*(?:prettier|biome)\w*|tsc|standard|knip/, 'prettier --check .']],
  messages: {
    cannotLoad: [
      [/Cannot find (?:module|package)|Failed to (?:load url|resolve import)/, "Cannot find module './cart'"],
      [/does not provide an export named|Named export .* not found/, "Named export 'total' not found"],
      [/require is not defined in ES module|ERR_REQUIRE_ESM/, 'require is not defined in ES module scope'],
      [/TSError/, 'TSError: Unable to compile TypeScript'],
    ],
    missingName: [
      [/\b(\w+)\)? is not (?:a function|a constructor|defined)/, 'cart.total is not a function'],
      [/(?:export named|Named export) [`'"](\w+)/, "does not provide an export named 'total'"],
      [/(?:no exported member(?: named)?|Cannot find name) '(\w+)'/, "has no exported member 'total'"],
      [
        /'(\w+)'(?: does not exist [io]n type| locally, but it is not exported)/,
        "Property 'total' does not exist on type",
      ],
      [/Property `(\w+)` does not exist/, 'Property `total` does not exist in the provided object'],
    ],
    missingExport: [[/(?:provide an export named|Named export) '(\w+)'/, "Named export 'total' not found"]],
    missingModule,
    missingDependency: missingModule,
    missingFile: [[/Cannot find module|Failed to (?:load|resolve)/, "Cannot find module './cart'"]],
    notInstalled: [
      [/Cannot find (?:module|package) '[^./][^']*'/, "Cannot find package 'zod'"],
      [/spawn(?:Sync)? \S+ ENOENT/, 'spawn ffmpeg ENOENT'],
      [/Missing script: \S+/, 'Missing script: "test"'],
    ],
    outOfMemory: [[/heap out of memory/, 'JavaScript heap out of memory']],
    failedAssertion: [[/AssertionError|ERR_ASSERTION/, "code: 'ERR_ASSERTION'"]],
    staticFinding: [
      [/error TS\d+|TypeCheckError/, 'cart.ts(3,5): error TS2304'],
      [/^\s+\d+:\d+ +error /, '  3:5  error  Unexpected var'],
      [/Code style issues/, '[warn] Code style issues found in 2 files.'],
    ],
    findingLine: [
      [/^\S+\.\w+\(\d+,\d+\): error/, 'cart.ts(3,5): error TS2304'],
      [/^\s+\d+:\d+ +error /, '  3:5  error  Unexpected var'],
      [/^\[warn\] /, '[warn] cart.js'],
    ],
    errorLine: [[/^[#\s]*error TS\d+:/, 'error TS18003: No inputs were found']],
  },
};
