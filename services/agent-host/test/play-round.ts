import { until } from '@whoosh/testkit';
import { type HostOptions, scriptedProfile, startHost } from './start-host.ts';
import { startRound } from './start-round.ts';
import { type Step } from './step.ts';
import { type TestGateway } from './test-gateway.ts';

export const TASK = { title: 'Add a greeting', body: 'Greet the reader.' };
export const DONE = { outcome: 'done', title: 'Add a greeting', summary: 'It greets.' };

export interface PlayOptions extends Partial<HostOptions> {
  /** A process is needed for `user`, `launcher`, `natsUrl` and the variables of a machine. */
  readonly hasOwnProcess?: boolean;
  /** Waits for what the host does after its result. Then the host is stopped. */
  readonly afterResult?: (() => Promise<unknown>) | undefined;
}

/** Plays one round with an agent that runs one shell script per turn, and returns its result. */
export async function playRound(
  gateway: TestGateway,
  turns: readonly (string | Step)[],
  options: PlayOptions = {},
) {
  const steps = turns.map((turn) =>
    typeof turn === 'string' ? { run: `set -e\n${turn}`, says: DONE } : turn,
  );
  const before = gateway.results.length;
  const all = { natsUrl: 'nats://127.0.0.1:1', profile: scriptedProfile(steps), ...options };
  await using host = await (options.hasOwnProcess ? startHost : startRound)(gateway, all);
  await until(() => gateway.results.length > before, { timeoutMs: 60_000, describe: () => host.log() });
  const result = gateway.results[before];
  if (result === undefined) throw new Error('no result');
  await options.afterResult?.();
  const { branch } = gateway.task;
  return {
    ...result,
    prompts: host.prompts(),
    /** Formats each commit of the branch, oldest first. */
    log: (format = '%s') =>
      gateway.git('log', '--reverse', '--topo-order', `--format=${format}`, `main..${branch}`).split('\n'),
    files: () => gateway.git('diff', '--name-only', '--no-renames', `main...${branch}`).split('\n'),
  };
}
