import type { gateway } from '@whoosh/contracts';
import { type Finding } from './finding.ts';

const SHARED_CONTAINER: Finding = {
  check: 'sandbox',
  state: 'warning',
  text: "off: agents share the orchestrator's container. The scripts of a task can read the secrets of WHOOSH and reach its database. Code from forks does not run, and upkeep only with WHOOSH_UPKEEP=unisolated",
  advice:
    '`whoosh compose up` gives each agent its own container. docs/COMPOSE.md says how to move your data.',
};

const NO_LANDLOCK: Finding = {
  check: 'Landlock',
  state: 'warning',
  text: "not in use: the scripts of a task can use their own agent's token, and forge its results",
  advice: 'It needs Linux 6.12 or later, and WHOOSH_DOCKER_SANDBOX must not be off.',
};

export function sandboxFinding(sandbox: gateway.SandboxHealth | undefined): Finding[] {
  if (sandbox === undefined) return [];
  if (sandbox.shares_container === true && !sandbox.is_on) return [SHARED_CONTAINER];
  const check = 'sandbox';
  if (sandbox.containers !== undefined) {
    const text = `each agent has one of ${sandbox.containers} containers to itself, with ${sandbox.memory_mib_max} MiB of memory (WHOOSH_AGENT_MEMORY_MAX_MIB). Its network is "${sandbox.egress}" (WHOOSH_AGENT_EGRESS)`;
    return [{ check, state: 'ok', text }, ...(sandbox.has_landlock === false ? [NO_LANDLOCK] : [])];
  }
  const limits = `${sandbox.memory_mib_max} MiB of memory and ${sandbox.processes_max} processes, measured each second`;
  const { egress = 'unknown', added = [] } = sandbox;
  const more = added.join(', ') || 'what WHOOSH_SANDBOX_PATHS and WHOOSH_SANDBOX_PORTS add';
  return [
    sandbox.is_on
      ? {
          check,
          state: 'ok',
          text: `on: a task gets only its own files, programs, and ${more}. Its network is "${egress}" (WHOOSH_AGENT_EGRESS). Its sandbox ends above ${limits}. Processor time has no limit`,
        }
      : {
          check,
          state: 'warning',
          text: 'off: the scripts of a task can read your files and tokens',
          advice: 'Use `whoosh up --sandbox`, or set WHOOSH_SANDBOX=on.',
        },
  ];
}
