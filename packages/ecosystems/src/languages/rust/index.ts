import { type Language } from '../language.ts';

export const rust: Language = {
  name: 'Rust',
  endings: ['rs'],
  indexFile: 'mod',
  staticTools: [[/clippy|rustfmt|cargo (?:check|build|doc)/, 'cargo clippy']],
  messages: {
    cannotLoad: [[/^error\[E\d+\]|^error: cannot find/, 'error[E0425]: cannot find function `total`']],
    missingDependency: [
      [
        /(?:unresolved import|undeclared crate or module|unlinked crate|can't find crate for) `(\w+)/,
        'unresolved import `serde`',
      ],
    ],
    failedAssertion: [[/assertion.* failed/, 'assertion `left == right` failed']],
    staticFinding: [[/clippy::/, '`-D clippy::len-zero` implied by `-D warnings`']],
    findingLine: [[/^Diff in /, 'Diff in src/cart.rs:3:']],
  },
};
