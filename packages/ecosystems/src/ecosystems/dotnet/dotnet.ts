import { type PartialEcosystem } from '../ecosystem.ts';
import { DOTNET_SDK } from './sdk.ts';
import { workflow } from './workflow.ts';

export const dotnet: PartialEcosystem = {
  name: '.NET',
  workflow,
  programs: [DOTNET_SDK],
  source: { ending: /\.[cf]s$/ },
  files: {
    manifests: ['*.csproj', '*.fsproj'],
    locks: ['*.lock.json'],
    dependencies: /[\w.-]*\.csproj/,
    build: ['*.csproj'],
  },
  machine: { toolchains: ['DOTNET_ROOT'] },
  home: {
    // Build servers would outlive their command.
    activate: (has) =>
      has('lib/dotnet') ? { MSBUILDDISABLENODEREUSE: '1', UseSharedCompilation: 'false' } : {},
  },
  output: { wrongVersion: /compatible \.NET SDK was not found|NETSDK1045/ },
  network: { registries: ['api.nuget.org', 'globalcdn.nuget.org'] },
};
