import { type PartialEcosystem } from '../ecosystem.ts';
import { node } from '../node/node.ts';

export const deno: PartialEcosystem = {
  name: 'Deno',
  basedOn: node,
  programs: [{ name: 'deno', version: 'deno --version', lineLength: 1 }],
  files: { manifests: ['deno.json', 'deno.jsonc'], locks: ['deno.lock'] },
  commands: { linter: /deno (lint|check)/, formatter: /deno fmt/, interpreter: /deno/ },
  network: { registries: ['jsr.io', 'npm.jsr.io'] },
};
