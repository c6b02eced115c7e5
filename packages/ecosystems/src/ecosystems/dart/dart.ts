import { GOOGLE_STORAGE } from '../common/storage-hosts.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

export const dart: PartialEcosystem = {
  name: 'Dart',
  source: { ending: /\.dart$/ },
  files: { manifests: ['pubspec.yaml'], locks: ['pubspec.lock'] },
  network: { registries: ['pub.dev'], storage: [GOOGLE_STORAGE] },
};
