import { type PartialEcosystem } from '../ecosystem.ts';

export const dotnet: PartialEcosystem = {
  name: '.NET',
  source: { ending: /\.[cf]s$/ },
  files: {
    manifests: ['*.csproj', '*.fsproj'],
    locks: ['*.lock.json'],
    dependencies: /[\w.-]*\.csproj/,
    build: ['*.csproj'],
  },
  machine: { toolchains: ['DOTNET_ROOT'] },
  network: { registries: ['api.nuget.org', 'globalcdn.nuget.org'] },
};
