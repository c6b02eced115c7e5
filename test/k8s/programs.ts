/** The programs of Kubernetes for the test, from conda-forge. */
import { join } from 'node:path';
import { ensurePackage, packageFolder } from '../conda-programs.ts';

const KUBERNETES_VERSION = '1.34.3';
const VERSIONS = {
  'kubernetes-server': KUBERNETES_VERSION,
  'kubernetes-client': KUBERNETES_VERSION,
  etcd: '3.4.16',
} as const;
type Package = keyof typeof VERSIONS;

const prefixOf = (name: Package) => packageFolder(name, VERSIONS[name]);

export const PROGRAMS = {
  etcd: join(prefixOf('etcd'), 'bin', 'etcd'),
  apiServer: join(prefixOf('kubernetes-server'), 'bin', 'kube-apiserver'),
  controllers: join(prefixOf('kubernetes-server'), 'bin', 'kube-controller-manager'),
  kubectl: join(prefixOf('kubernetes-client'), 'bin', 'kubectl'),
} as const;

export async function installPrograms(): Promise<void> {
  for (const [name, version] of Object.entries(VERSIONS)) await ensurePackage(name, version);
}
