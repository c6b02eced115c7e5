import { GITHUB_SOURCES } from '../common/storage-hosts.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

export const swift: PartialEcosystem = {
  name: 'Swift',
  source: { ending: /\.swift$/ },
  files: { manifests: ['Package.swift'], locks: ['Package.resolved'] },
  network: { storage: GITHUB_SOURCES },
};
