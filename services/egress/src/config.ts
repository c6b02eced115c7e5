import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import { isNetwork, parseNetwork } from '@whoosh/lifecycle/allowed-addresses';
import { readTextFile, list, port } from '@whoosh/lifecycle/config';
import { EGRESS_MODES, parseHostList, parseHostRule } from './domain/egress-rules.ts';
import { type EgressProxyOptions } from './egress-proxy.ts';

const REGISTRIES_FILE = fileURLToPath(new URL('../../../deploy/package-registries.txt', import.meta.url));

export const Env = z.object({
  /** none, packages (package registries) or open. The runtime `process` cannot enforce it. */
  WHOOSH_AGENT_EGRESS: z.enum(EGRESS_MODES).default('packages'),
  /** More hosts that agents may reach: git.example.com, *.example.com, nexus.example.com:8081 */
  WHOOSH_AGENT_EGRESS_ALLOW: list().refine(
    (hosts) => hosts.every((host) => parseHostRule(host) !== undefined),
    'each entry must be a host such as git.example.com, *.example.com or nexus.example.com:8081',
  ),
  /** Internal networks in which these hosts may be, for example 10.0.7.0/24. Empty: public addresses only. */
  WHOOSH_AGENT_EGRESS_NETWORKS: list().refine(
    (networks) => networks.every(isNetwork),
    'each entry must be a network such as 10.0.1.0/24',
  ),
  /** Where the proxy listens. */
  WHOOSH_EGRESS_HOST: z.string().min(1).default('127.0.0.1'),
  WHOOSH_EGRESS_PORT: port(3128),
});
export type Env = z.infer<typeof Env>;

export function proxySettings(env: Env): Pick<EgressProxyOptions, 'rules' | 'addresses'> {
  return {
    rules: {
      mode: env.WHOOSH_AGENT_EGRESS,
      registries: parseHostList(readTextFile(REGISTRIES_FILE)),
      allowed: env.WHOOSH_AGENT_EGRESS_ALLOW.flatMap((host) => parseHostRule(host) ?? []),
    },
    addresses: {
      networks: env.WHOOSH_AGENT_EGRESS_NETWORKS.map(parseNetwork),
      setting: 'WHOOSH_AGENT_EGRESS_NETWORKS',
    },
  };
}
