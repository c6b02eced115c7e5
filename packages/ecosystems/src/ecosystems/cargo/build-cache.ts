import { type BuildCacheFacts } from '../ecosystem.ts';

/** In the lock file, the crates of the repository are those without a source. */
const OWN_CRATES = String.raw`tr -d '\r' < Cargo.lock | awk -v RS= -F '"' '/\[\[package\]\]/ && !/\nsource = / { print "-p", $2 }'`;

/** A larger folder could exceed the limit of the cache, and would cost it the dependencies too. */
const INCREMENTAL_KIB_MAX = 1.5 * 1024 ** 2;

/**
 * Cargo knows local sources only by their times, and keeps what their build scripts once wrote. So it builds the repository's
 * own crates again. Their incremental state stays, which rustc verifies against the contents of the sources.
 */
export const buildCache: BuildCacheFacts = {
  markers: ['Cargo.toml'],
  extension: '.rs',
  side: 'checkout',
  paths: ['target/debug'],
  inputs: /(?:^|\/)(?:\.cargo\/|\.cargo-checksum\.json$|vendor\/)/,
  prune: [
    'cd target/debug',
    `if [ -d incremental ] && [ "$(du -sk . | cut -f1)" -lt ${INCREMENTAL_KIB_MAX} ]; then mv incremental ../whoosh-incremental; fi`,
    'find . -mindepth 1 -maxdepth 1 ! -name deps ! -name build ! -name .fingerprint -exec rm -rf {} +',
    // Another workspace of the repository can use the same folder. Without its fingerprint, such a crate is built again.
    String.raw`grep -LsF "$CARGO_HOME/" deps/*.d build/*/*.d | sed 's/.*-//; s/\.d$//' | while read -r hash; do rm -rf .fingerprint/*-"$hash"; done`,
    // `cargo clean` goes by the names of targets, so a test `tests/http.rs` would take the dependency `http` with it.
    'mkdir -p deps && mv deps ../whoosh-deps',
    'cd ../..',
    // Cargo cleans only a folder with this tag, and writes none when it finds a restored cache there.
    'echo "Signature: 8a477f597d28d172789f06886806bc55" > target/CACHEDIR.TAG',
    `cargo clean --offline --target-dir target $(${OWN_CRATES})`,
    'mkdir -p target/debug/.fingerprint && mv target/whoosh-deps target/debug/deps',
    `ls target/debug/.fingerprint | sed 's/.*-//' > target/whoosh-hashes`,
    'ls target/debug/deps | grep -vFf target/whoosh-hashes | (cd target/debug/deps && xargs rm -rf --)',
    'if [ -d target/whoosh-incremental ]; then mv target/whoosh-incremental target/debug/incremental; fi',
  ].join(' && '),
  isSlow: true,
};
