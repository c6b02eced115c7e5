import { type Runner } from '../runner.ts';
import { wordsOf } from '../words.ts';
import { readCargo } from './output.ts';

/** Example: `cargo +nightly test`. */
const CARGO = /^cargo (?:\+\S+ )?test\b/;

export const cargoTest: Runner = {
  name: 'cargo-test',
  command: /cargo (?:\+\S+ )?test/,
  settings: { detection: /\bcfg!\((?:not\()?test\)/ },
  options({ only }) {
    // Example: `tests::adds`.
    const paths = wordsOf(only, /^(?:\w+ › )?([\w:]+)$/);
    return [
      // A known failure would keep the later test programs from running.
      { command: CARGO, unless: /fail-fast/, first: '--no-fail-fast' },
      { command: CARGO, unless: / -- /, last: paths && `-- ${paths.join(' ')}` },
    ];
  },
  choice: { by: 'name', files: /\.rs$/ },
  readers: [readCargo],
  // An example in the documentation is reported as `src/lib.rs - abs`.
  names: { prefix: /^\S+\.rs - / },
};
