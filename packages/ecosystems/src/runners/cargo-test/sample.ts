import { type Sample } from '../../sample.ts';
import { doublingSample, oneFile } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [
  doublingSample({
    check: 'env RUST_BACKTRACE=0 cargo test --lib',
    names: ['test_two', 'test_three'],
    files: (expression) => ({
      '.gitignore': 'target\nCargo.lock\n',
      'Cargo.toml': '[package]\nname = "double"\nversion = "1.0.0"\nedition = "2021"\n',
      'src/lib.rs': `pub fn double(n: i32) -> i32 {\n    ${expression}\n}\n\n#[cfg(test)]\nmod tests;\n`,
    }),
    tests: oneFile(
      'src/tests.rs',
      'use super::double;',
      ({ name, input, result }) => `#[test]\nfn ${name}() {\n    assert_eq!(double(${input}), ${result});\n}`,
    ),
  }),
];
