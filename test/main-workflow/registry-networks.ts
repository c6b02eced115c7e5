import { lookup } from 'node:dns/promises';

const REGISTRIES = [
  'conda.anaconda.org',
  'proxy.golang.org',
  'index.crates.io',
  'repo.maven.apache.org',
  'registry.npmjs.org',
];

/** For `WHOOSH_AGENT_EGRESS_NETWORKS`. On a machine with a package cache, registries have internal addresses, which the egress proxy refuses. */
export async function registryNetworks(): Promise<string> {
  const found = await Promise.all(
    REGISTRIES.map((host) => lookup(host, { all: true, family: 4 }).catch(() => [])),
  );
  return [...new Set(found.flat().map(({ address }) => `${address}/32`))].join(',');
}
