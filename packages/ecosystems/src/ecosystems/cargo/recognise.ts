import { textAt, textsAt, valueAt } from '../common/parsed-data.ts';
import { anyVersion, type Program, versionInRange } from '../common/tool-needs.ts';
import { type Recogniser } from '../ecosystem.ts';
import { isListedFolder } from '../common/patterns.ts';

export const RUST: Program = {
  name: 'rust',
  version: 'RUSTUP_AUTO_INSTALL=0 rustc --version',
  lineLength: 2,
  versionFiles: ['rust-toolchain', 'rust-toolchain.toml'],
  readVersion: (toml) => textAt(toml, 'toolchain', 'channel'),
  resolvePin(version, file) {
    if (version.startsWith('stable')) return anyVersion(RUST);
    const reason = `conda-forge has only stable Rust, although \`${file}\` names another channel`;
    return /^(beta|nightly)/.test(version) ? { ...anyVersion(RUST), reason } : undefined;
  },
};

export const cargoRecogniser: Recogniser = {
  marker: /^Cargo\.toml$/,
  reads: /^Cargo\.toml$/,
  recognise(folder) {
    if (!folder.has('Cargo.toml')) return undefined;
    const manifest = folder.toml('Cargo.toml');
    const workspace = valueAt(manifest, 'workspace');
    const lowest =
      textAt(manifest, 'package', 'rust-version') ?? textAt(workspace, 'package', 'rust-version');
    const testsAll = workspace !== undefined && valueAt(workspace, 'default-members') === undefined;
    const members = textsAt(workspace, testsAll ? 'members' : 'default-members');
    const excluded = textsAt(workspace, 'exclude').map((path) => `${path}/**`);
    return {
      evidence: 'Cargo.toml',
      tools: [versionInRange(RUST, lowest && `>=${lowest}`, folder.pathOf('Cargo.toml'))],
      install: { steps: ['cargo fetch'], key: ['**/Cargo.toml', 'Cargo.lock', '.cargo/config*'] },
      ownSetup: /\bcargo +(fetch|build|vendor)\b/,
      extension: '.rs',
      members,
      // A dependency with a path is a member without being listed, and Cargo refuses any other crate that is not excluded.
      memberChecks(member, path) {
        const isApart =
          valueAt(member.toml('Cargo.toml'), 'workspace') !== undefined ||
          (isListedFolder(path, excluded) && !members.includes(path));
        if (workspace === undefined || isApart) return undefined;
        return testsAll || isListedFolder(path, members)
          ? []
          : [{ name: 'cargo test', run: 'cargo test --no-fail-fast' }];
      },
      checks: [{ name: 'cargo test', run: `cargo test${testsAll ? ' --workspace' : ''} --no-fail-fast` }],
      // Another target needs a standard library of its own.
      lintLine: (command) =>
        /^cargo (clippy|fmt|check)\b(?!.* --target\b)/.test(command) ? command : undefined,
    };
  },
};
