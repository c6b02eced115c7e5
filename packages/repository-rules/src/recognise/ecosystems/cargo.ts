import { type Ecosystem, textAt, textsAt, valueAt } from '../project.ts';
import { versionInRange } from '../tool-needs.ts';

export const cargo: Ecosystem = {
  reads: /^Cargo\.toml$/,
  recognise(folder) {
    if (!folder.has('Cargo.toml')) return undefined;
    const manifest = folder.toml('Cargo.toml');
    const workspace = valueAt(manifest, 'workspace');
    const lowest =
      textAt(manifest, 'package', 'rust-version') ?? textAt(workspace, 'package', 'rust-version');
    const testsAll = workspace !== undefined && valueAt(workspace, 'default-members') === undefined;
    return {
      name: 'Cargo',
      evidence: 'Cargo.toml',
      tools: [versionInRange('rust', lowest && `>=${lowest}`, folder.pathOf('Cargo.toml'))],
      install: { steps: ['cargo fetch'], key: ['**/Cargo.toml', 'Cargo.lock', '.cargo/config*'] },
      ownSetup: /\bcargo +(fetch|build|vendor)\b/,
      extension: '.rs',
      members: textsAt(workspace, testsAll ? 'members' : 'default-members'),
      checks: [{ name: 'cargo test', run: `cargo test${testsAll ? ' --workspace' : ''} --no-fail-fast` }],
      // Another target needs a standard library of its own.
      lintLine: (command) =>
        /^cargo (clippy|fmt|check)\b(?!.* --target\b)/.test(command) ? command : undefined,
    };
  },
};
