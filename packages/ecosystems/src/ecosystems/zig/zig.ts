import { type PartialEcosystem } from '../ecosystem.ts';

export const zig: PartialEcosystem = {
  name: 'Zig',
  source: { ending: /\.zig$/ },
  files: { manifests: ['build.zig'] },
};
