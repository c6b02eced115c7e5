import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { freePort, until } from '@whoosh/testkit';

const START_TIMEOUT_MS = 180_000;
export const CONTEXT_TOKENS = 2048;

export interface ServerCounts {
  /** The input that the server has computed. */
  readonly input: number;
  readonly cache_read: number;
  readonly output: number;
}

export interface LlamaServer extends AsyncDisposable {
  readonly url: string;
  /** The sums over the first `calls` served calls. They come from the metrics and the log, not from the responses. */
  counts(calls: number): Promise<ServerCounts>;
}

export async function startLlamaServer(program: string, model: string, key: string): Promise<LlamaServer> {
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  const args = ['--model', model, '--host', '127.0.0.1', '--port', port, '--api-key', key, '--metrics'];
  const child = spawn(
    program,
    [...args, '--ctx-size', String(CONTEXT_TOKENS), '--parallel', '1', '--threads', '1'],
    {
      stdio: ['ignore', 'ignore', 'pipe'],
    },
  );
  await once(child, 'spawn');
  const exited = once(child, 'exit');
  let log = '';
  child.stderr.on('data', (chunk) => (log += String(chunk)));
  await using resources = new AsyncDisposableStack();
  resources.defer(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  await until(async () => child.exitCode !== null || (await fetch(`${url}/health`)).ok, {
    timeoutMs: START_TIMEOUT_MS,
    describe: () => `llama-server to load the model:\n${log}`,
  });
  if (child.exitCode !== null) throw new Error(`llama-server has ended:\n${log}`);
  const owned = resources.move();
  return {
    url,
    async counts(calls) {
      // The context of a call holds its whole input, and its output without the last token.
      const contexts = () =>
        Array.from(log.matchAll(/stop processing: n_tokens = (\d+)/g), ([, tokens]) => Number(tokens) + 1);
      await until(() => contexts().length >= calls, { describe: 'the end of the call in the log' });
      const metrics = await (
        await fetch(`${url}/metrics`, { headers: { authorization: `Bearer ${key}` } })
      ).text();
      const metric = (name: string) => Number(new RegExp(`^llamacpp:${name} (.+)$`, 'm').exec(metrics)?.[1]);
      const input = metric('prompt_tokens_total');
      const output = metric('tokens_predicted_total');
      const all = contexts()
        .slice(0, calls)
        .reduce((sum, tokens) => sum + tokens, 0);
      return { input, cache_read: all - input - output, output };
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
