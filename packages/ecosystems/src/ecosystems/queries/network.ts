import { type HttpMocks } from '../ecosystem.ts';
import { collectFacts } from '../list.ts';

export const HTTP_MOCKS: readonly HttpMocks[] = collectFacts((it) => it.network?.mocks);

const GENERATED =
  '# `make gen` writes this file from packages/ecosystems. An operator adds hosts with WHOOSH_AGENT_EGRESS_ALLOW.';

/** Returns the texts of the egress proxy's lists, by their names in `deploy/`. */
export function hostLists(): Record<string, string> {
  return {
    'package-registries.txt': hostList(
      'registries',
      'The hosts that agents reach with WHOOSH_AGENT_EGRESS=packages, at the ports 80 and 443. `*.` stands for any subdomain.',
    ),
    'package-storage.txt': hostList(
      'storage',
      'Only an install of the default branch reaches these hosts. Everybody can upload files there, so an agent could send private code to them.',
    ),
  };
}

function hostList(kind: 'registries' | 'storage', purpose: string): string {
  const sections = collectFacts(
    ({ name, network }) => network?.[kind] && [`# ${name}`, ...new Set(network[kind])].join('\n'),
  );
  return `# ${purpose}\n${GENERATED}\n\n${sections.join('\n\n')}\n`;
}
