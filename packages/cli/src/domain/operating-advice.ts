/** The advice that depends on how WHOOSH runs. */
import type { gateway } from '@whoosh/contracts';

export interface OperatingAdvice {
  /** For services that do not answer, and of which this is the first. */
  readonly service: (name: string) => string;
  readonly nats: string;
  readonly database: string;
  readonly runtime: string;
}

/** The gateway does not know the name of its stack. */
const inStack = (name: string): string =>
  `On a manager of the swarm, read \`docker service ps --no-trunc STACK_${name}\` and \`docker service logs STACK_${name}\`. \`whoosh stack deploy\` starts a missing service, and \`docker service update --force STACK_${name}\` replaces one that hangs.`;

const inCompose = (name: string): string =>
  `On the machine of WHOOSH, read \`whoosh compose logs ${name}\`. \`whoosh compose up\` starts a stopped container. When one hangs, run \`whoosh compose down\` first.`;

/** An operator can start the services in another way, and a gateway of an earlier release does not say how it runs. */
const UNKNOWN: OperatingAdvice = {
  service: () => 'Read their logs on the machine of WHOOSH, and start them again.',
  nats: 'Check NATS_URL, and that a nats-server runs.',
  database: 'Check WHOOSH_DATABASE_URL, and run `whoosh migrate` (in a checkout: `make migrate`).',
  runtime: 'Check WHOOSH_AGENT_RUNTIME, and that Docker or the containers of the agents run.',
};

const ADVICE: Readonly<Record<gateway.StartedBy, OperatingAdvice>> = {
  up: {
    ...UNKNOWN,
    service: (name) =>
      `On the machine of WHOOSH, read \`whoosh logs ${name}\`. When a process hangs, run \`kill -9 PID\`: it is started again. \`whoosh ps\` shows its pid. In a checkout, these are \`make logs\` and \`make status\`.`,
    runtime: 'Set WHOOSH_AGENT_RUNTIME, or start Docker.',
  },
  compose: {
    service: inCompose,
    nats: inCompose('nats'),
    database: `${inCompose('postgres setup')} For a database of your own, check the settings WHOOSH_DATABASE_*.`,
    runtime: inCompose('agent install'),
  },
  stack: {
    service: inStack,
    nats: 'On a manager of the swarm, `docker stack ps STACK` shows why NATS does not run. `whoosh stack deploy` starts it again.',
    database: `${inStack('postgres')} For a database of your own, check the settings WHOOSH_DATABASE_*.`,
    runtime: inStack('docker-proxy'),
  },
};

export function operatingAdvice({
  started_by: startedBy,
}: Pick<gateway.HealthDetails, 'started_by'>): OperatingAdvice {
  return (startedBy && ADVICE[startedBy]) ?? UNKNOWN;
}
