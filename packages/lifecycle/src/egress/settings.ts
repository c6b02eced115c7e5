import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import { type AddressPolicy, isNetwork, parseNetwork } from '../allowed-addresses/index.ts';
import { type EnvOfShape, list, readTextFile } from '../config/index.ts';
import { EGRESS_MODES, type EgressRules, parseHostList, parseHostRule } from './domain/egress-rules.ts';

const REGISTRIES_FILE = fileURLToPath(new URL('../../../../deploy/package-registries.txt', import.meta.url));
const STORAGE_FILE = fileURLToPath(new URL('../../../../deploy/package-storage.txt', import.meta.url));
const ASSETS_FILE = fileURLToPath(new URL('../../../../deploy/asset-hosts.txt', import.meta.url));

const hostList = () =>
  list().refine(
    (hosts) => hosts.every((host) => parseHostRule(host) !== undefined),
    'each entry must be a host such as git.example.com, *.example.com or nexus.example.com:8081',
  );

export const egressEnv = {
  /** none, packages (package registries) or open. Agents that run as processes follow it only with WHOOSH_SANDBOX=on. */
  WHOOSH_AGENT_EGRESS: z.enum(EGRESS_MODES).default('packages'),
  /** More hosts that agents may reach: git.example.com, *.example.com, nexus.example.com:8081 */
  WHOOSH_AGENT_EGRESS_ALLOW: hostList(),
  /** More hosts from which screenshots may load styles, scripts, fonts and images, besides the usual public ones: static.example.com */
  WHOOSH_PREVIEW_ASSET_HOSTS: hostList(),
  /** Internal networks in which these hosts may be, for example 10.0.7.0/24. Empty: public addresses only. */
  WHOOSH_AGENT_EGRESS_NETWORKS: list().refine(
    (networks) => networks.every(isNetwork),
    'each entry must be a network such as 10.0.1.0/24',
  ),
};

export function proxySettings(env: EnvOfShape<typeof egressEnv>): {
  rules: EgressRules;
  addresses: AddressPolicy;
} {
  return {
    rules: {
      mode: env.WHOOSH_AGENT_EGRESS,
      registries: parseHostList(readTextFile(REGISTRIES_FILE)),
      storage: parseHostList(readTextFile(STORAGE_FILE), 'package-storage.txt'),
      allowed: env.WHOOSH_AGENT_EGRESS_ALLOW.flatMap((host) => parseHostRule(host) ?? []),
      assets: [
        ...parseHostList(readTextFile(ASSETS_FILE), 'asset-hosts.txt'),
        ...env.WHOOSH_PREVIEW_ASSET_HOSTS.flatMap((host) => parseHostRule(host) ?? []),
      ],
    },
    addresses: {
      networks: env.WHOOSH_AGENT_EGRESS_NETWORKS.map(parseNetwork),
      setting: 'WHOOSH_AGENT_EGRESS_NETWORKS',
    },
  };
}
