import { type BuildCacheFacts } from '../ecosystem.ts';

/** In the lock file, the crates of the repository are those without a source. */
const OWN_CRATES = String.raw`tr -d '\r' < Cargo.lock | awk -v RS= -F '"' '/\[\[package\]\]/ && !/\nsource = / { print "-p", $2 }'`;

/** Cargo knows local sources only by their times, and keeps what their build scripts once wrote. So only dependencies are stored. */
export const buildCache: BuildCacheFacts = {
  marker: 'Cargo.toml',
  side: 'checkout',
  folder: 'target/debug',
  inputs: /(?:^|\/)(?:\.cargo\/|\.cargo-checksum\.json$|vendor\/)/,
  prune: [
    'find . -mindepth 1 -maxdepth 1 ! -name deps ! -name build ! -name .fingerprint -exec rm -rf {} +',
    // Another workspace of the repository can use the same folder. Without its fingerprint, such a crate is built again.
    String.raw`grep -LsF "$CARGO_HOME/" deps/*.d build/*/*.d | sed 's/.*-//; s/\.d$//' | while read -r hash; do rm -rf .fingerprint/*-"$hash"; done`,
    'cd ../..',
    `cargo clean --offline --target-dir target $(${OWN_CRATES})`,
  ].join(' && '),
};
