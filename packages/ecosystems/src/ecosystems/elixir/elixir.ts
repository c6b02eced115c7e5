import { type PartialEcosystem } from '../ecosystem.ts';

export const elixir: PartialEcosystem = {
  name: 'Elixir',
  source: { ending: /\.exs?$/ },
  files: { manifests: ['mix.exs'], locks: ['mix.lock'] },
  network: { registries: ['repo.hex.pm', 'builds.hex.pm'] },
};
