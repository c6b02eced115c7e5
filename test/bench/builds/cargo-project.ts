import { type Project } from './project.ts';

const testFile = (name: string, expected: string) =>
  `#[test]\nfn ${name}() {\n    assert!(quotes::quote(7).contains(${JSON.stringify(expected)}));\n}\n`;

export const cargoProject: Project = {
  title: 'Cargo project',
  description: 'A Rust library uses `serde` with its derive macros, and `serde_json`.',
  files: {
    '.gitignore': 'target\n',
    // This resolver chooses indirect dependencies that the installed compiler can build.
    'Cargo.toml': `[package]
name = "quotes"
version = "1.0.0"
edition = "2021"
resolver = "3"

[dependencies]
serde = { version = "=1.0.219", features = ["derive"] }
serde_json = "=1.0.140"
`,
    'src/fees.rs': 'pub const FEE1: u32 = 0;\npub const FEE2: u32 = 0;\n',
    'src/lib.rs': `mod fees;

#[derive(serde::Serialize, serde::Deserialize)]
pub struct Quote {
    id: u32,
    fee1: u32,
    fee2: u32,
}

pub fn quote(id: u32) -> String {
    let (fee1, fee2) = (fees::FEE1, fees::FEE2);
    serde_json::to_string(&Quote { id, fee1, fee2 }).unwrap()
}
`,
    'tests/quote.rs': testFile('quote_has_id', '"id":7'),
  },
  prepare: 'cargo generate-lockfile',
  source: 'src/fees.rs',
  test: (fee) => ({ path: `tests/fee${fee}.rs`, text: testFile(`charges_fee${fee}`, `"fee${fee}":5`) }),
  suite: 'cargo test',
  only: (fee) => `cargo test charges_fee${fee}`,
};
