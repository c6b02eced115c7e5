import { type Language } from '../language.ts';
import { resolveFrom } from '../references.ts';
import { docExamples } from './doc-examples.ts';
import { modules } from './modules.ts';

export const rust: Language = {
  name: 'Rust',
  endings: ['rs'],
  indexFile: 'mod',
  comments: { line: '//', directives: [[/\/\/ ?@/, '//@ check-pass']] },
  // A line such as `pub mod testing;` makes a module below its folder a part of the product.
  imports: ({ path, line }, module) =>
    /^pub mod \w+;/.test(line) && module.startsWith(resolveFrom(path, '.')),
  docExamples,
  grammars: [{ name: 'rust' }],
  hasInlineTests: true,
  modules,
  compileErrors: [[/^error.*\n\s*--> /, 'error[E0425]: cannot find function\n --> tests/cart.rs:3:5']],
  staticTools: [[/clippy|rustfmt|cargo (?:check|build|doc)/, 'cargo clippy']],
  messages: {
    cannotLoad: [[/^error\[E\d+\]|^error: cannot find/, 'error[E0425]: cannot find function `total`']],
    missingDependency: [
      [
        /(?:unresolved import|undeclared crate or module|unlinked crate|can't find crate for) `(\w+)/,
        'unresolved import `serde`',
      ],
    ],
    notInstalled: [
      [/(?<=^error: )no such command: `[\w-]+`/, 'error: no such command: `nextest`'],
      [/'cargo-[\w-]+' is not (?:available|installed)/, "'cargo-miri' is not available for the toolchain"],
      // The code needs the nightly compiler.
      [
        /may not be used on the stable release channel/,
        '`#![feature]` may not be used on the stable release channel',
      ],
    ],
    failedAssertion: [[/assertion.* failed/, 'assertion `left == right` failed']],
    staticFinding: [[/clippy::/, '`-D clippy::len-zero` implied by `-D warnings`']],
    findingLine: [[/^Diff in /, 'Diff in src/cart.rs:3:']],
  },
};
