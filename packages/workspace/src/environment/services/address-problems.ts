import { lookup } from 'node:dns/promises';
import { RULES_FILE } from '@whoosh/repository-rules';
import { type PortRefusal } from './shared-ports.ts';

const REASONS = {
  foreign:
    'which another program of this machine has, or which needs root. Stop that program, or set WHOOSH_SANDBOX=on',
  busy: 'which another run of WHOOSH has kept for the whole time limit. Retry later, or set WHOOSH_SANDBOX=on',
  taken: 'which another service or WHOOSH_SANDBOX_PORTS has, or which needs root. Give it another `port`',
};

export function describePortProblem(name: string, port: number, problem: PortRefusal | 'taken'): string {
  return `The tests expect the service ${name} at port ${port}, ${REASONS[problem]}. Or let the tests read {${name}.port} from \`env\` in ${RULES_FILE}.`;
}

/** Returns a text when the name leads to another machine, whose data the tests could change. */
export async function findHostProblem(name: string, host: string): Promise<string | undefined> {
  const found = await lookup(host, { all: true }).catch(() => []);
  if (found.every(({ address }) => address === '127.0.0.1' || address === '::1')) return undefined;
  return `The tests expect the service ${name} at the host ${host}, which is another machine in this network. Let them read the host from \`env\` in ${RULES_FILE}, or set WHOOSH_SANDBOX=on.`;
}
