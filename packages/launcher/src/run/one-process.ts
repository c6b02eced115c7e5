/** Combines the services of a run into one process, which needs much less memory than a process for each. */
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { type ProcessSpec } from '@whoosh/servers/processes';

/** Each stage may take 10 s to stop, and the agents too. */
const STOP_MS_MAX = 60_000;
/** This signal ends the run, and so its agents. After any other end they stay, and the next orchestrator adopts them. */
export const END_OF_RUN = 'SIGINT';

/** What the process reads from its standard input. */
export interface ServicesPlan {
  readonly name: string;
  readonly directory: string;
  readonly stages: readonly (readonly Pick<
    ProcessSpec,
    'name' | 'file' | 'args' | 'env' | 'startsAgents'
  >[])[];
}

export function inOneProcess(stages: readonly (readonly ProcessSpec[])[], directory: string): ProcessSpec {
  const services = stages.flat();
  const plan: ServicesPlan = { name: 'services', directory, stages };
  return {
    name: plan.name,
    services: services.map(({ name }) => name),
    file: join(repositoryRoot, 'packages', 'launcher', 'src', 'run', 'services-main.ts'),
    // V8 would keep up to 100 MB for new objects after work, and later so little that it collects each second.
    nodeArgs: ['--min-semi-space-size=4', '--max-semi-space-size=8'],
    cwd: repositoryRoot,
    // Agents descend from this process, so its environment has only what the orchestrator may know.
    env: services.find(({ startsAgents }) => startsAgents)?.env ?? {},
    input: JSON.stringify(plan),
    stopSignal: END_OF_RUN,
    graceMs: STOP_MS_MAX,
    startsAgents: true,
    async ready(pid) {
      for (const { name, ready } of services) {
        const answer = (await ready?.(pid)) ?? true;
        if (answer !== true) return `${name}: ${answer}`;
      }
      return true;
    },
  };
}
