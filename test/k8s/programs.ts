/** The programs of Kubernetes for the test, from conda-forge. */
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDirectory, installFromCondaForge } from '@whoosh/devkit';

const KUBERNETES_VERSION = '1.34.3';
const VERSIONS = {
  'kubernetes-server': KUBERNETES_VERSION,
  'kubernetes-client': KUBERNETES_VERSION,
  etcd: '3.4.16',
} as const;
type Package = keyof typeof VERSIONS;

const prefixOf = (name: Package) => join(cacheDirectory, `${name}-${VERSIONS[name]}`);

export const PROGRAMS = {
  etcd: join(prefixOf('etcd'), 'bin', 'etcd'),
  apiServer: join(prefixOf('kubernetes-server'), 'bin', 'kube-apiserver'),
  controllers: join(prefixOf('kubernetes-server'), 'bin', 'kube-controller-manager'),
  kubectl: join(prefixOf('kubernetes-client'), 'bin', 'kubectl'),
} as const;

export async function installPrograms(): Promise<void> {
  for (const name of Object.keys(VERSIONS) as Package[]) {
    const prefix = prefixOf(name);
    const complete = join(prefix, 'complete');
    if (existsSync(complete)) continue;
    await rm(prefix, { recursive: true, force: true });
    const context = { env: process.env, print: (line: string) => console.log(line) };
    await installFromCondaForge({ title: name, name, version: VERSIONS[name] }, prefix, context);
    await writeFile(complete, '');
  }
}
