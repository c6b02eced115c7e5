/** All of WHOOSH with one idle agent, in whose name a script calls a model. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ReplyOf, type usage } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { addRepository, openTask } from '../main-workflow/main-workflow.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';

const START_TIMEOUT_MS = 240_000;
const CALL_TIMEOUT_MS = 240_000;
/** Writes the address and the token of its model calls into a file, and waits. */
const IDLE_AGENT = 'echo "$2 $3" > "$1.new" && mv "$1.new" "$1" && exec sleep 1800';

export interface RelayedCall {
  readonly status: number;
  readonly text: string;
}

export interface RelayRun extends AsyncDisposable {
  /** Passes the agent host and the gateway. */
  call(path: string, body: object): Promise<RelayedCall>;
  /** What the orchestrator has booked so far. */
  ledger(): Promise<ReplyOf<typeof usage.usageSummary>>;
}

export async function startRelayRun(
  provider: usage.ModelProvider,
  baseUrl: string,
  key: string,
): Promise<RelayRun> {
  await using resources = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-relay-'));
  resources.defer(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'access');
  const command = ['sh', '-c', IDLE_AGENT, 'sh', file, '{model_url}', '{model_token}'];
  const whoosh = resources.use(
    await startWhoosh({
      env: {
        DEV_AGENTS: '0',
        DEV_PULSES: '1',
        WHOOSH_COMPOSER_MAX_TEAM_SIZE: '1',
        WHOOSH_AGENTS: JSON.stringify({ agents: [{ id: 'idle', provider, protocol: 'command', command }] }),
        [`WHOOSH_${provider.toUpperCase()}_BASE_URL`]: baseUrl,
        [`WHOOSH_${provider.toUpperCase()}_API_KEY`]: key,
      },
    }),
  );
  await addRepository(whoosh);
  await openTask(whoosh);
  const access = await until(() => readFile(file, 'utf8'), {
    timeoutMs: START_TIMEOUT_MS,
    everyMs: 500,
    describe: 'the agent to start',
  });
  const [url, token] = access.trim().split(' ');
  const owned = resources.move();
  return {
    async call(path, body) {
      const response = await fetch(`${url}${path}`, {
        method: 'POST',
        headers: {
          authorization: `Bearer ${token}`,
          'content-type': 'application/json',
          'anthropic-version': '2023-06-01',
        },
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(CALL_TIMEOUT_MS),
      });
      return { status: response.status, text: await response.text() };
    },
    ledger: () => whoosh.rest.get('/api/v1/usage'),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
