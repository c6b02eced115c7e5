import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { type RunRequest } from '../src/index.ts';

test('each run has only its own variables, and a forgotten timer ends the process', async () => {
  const child = fork(new URL('./sample-on-request.ts', import.meta.url), {
    env: { WHOOSH_OPENTELEMETRY_ENABLED: 'false' },
    execArgv: [],
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  const send = (request: RunRequest) => child.send(request);
  const further: Record<string, string>[] = [{}, { SAMPLE_WORD: 'leak' }];
  child.on('message', () => send({ type: 'run', variables: further.shift() ?? {} }));
  send({ type: 'run', variables: { SAMPLE_WORD: 'first' } });
  const lines: Record<string, unknown>[] = [];
  for await (const text of createInterface(child.stdout!)) {
    lines.push(JSON.parse(text) as Record<string, unknown>);
    if (lines.at(-1)?.['msg'] === 'service started') send({ type: 'release' });
  }
  const runs = lines.filter(({ msg }) => msg === 'sample runs');
  expect(runs.map(({ word, inherited }) => [word, inherited])).toEqual(
    ['first', 'none', 'leak'].map((word) => [word, undefined]),
  );
  expect(lines.at(-1)).toMatchObject({
    msg: 'process ends',
    runs: 3,
    reason: 'left_over',
    left_over: ['Timeout'],
  });
  expect(await exited).toEqual([0, null]);
});
