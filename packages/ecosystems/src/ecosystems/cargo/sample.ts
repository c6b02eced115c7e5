import { type Sample } from '../../sample.ts';

const source = (result: string): string =>
  `pub fn double(n: i32) -> String {\n    itoa::Buffer::new().format(${result}).to_owned()\n}\n`;
const testFile = (name: string, n: number): string =>
  `#[test]\nfn ${name}() {\n    assert_eq!(cart::double(${n}), "${2 * n}");\n}\n`;

export const SAMPLES: readonly Sample[] = [
  {
    base: {
      '.gitignore': 'target\nCargo.lock\n',
      'Cargo.toml':
        '[package]\nname = "cart"\nversion = "1.0.0"\nedition = "2021"\n\n[dependencies]\nitoa = "1"\n',
      'src/lib.rs': source('n + 2'),
      'tests/two.rs': testFile('doubles_two', 2),
    },
    test: { 'tests/three.rs': testFile('doubles_three', 3) },
    fix: { 'src/lib.rs': source('n * 2') },
    testName: 'doubles_three',
    check: 'cargo test --no-fail-fast',
  },
];
