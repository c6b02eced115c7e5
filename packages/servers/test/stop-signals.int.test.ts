import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { expect, test } from 'vitest';

const PROGRAM = `
  import { stopSignals } from ${JSON.stringify(new URL('../src/processes/stop-signals.ts', import.meta.url))};
  let state = 'running';
  stopSignals(() => (state = 'killing')).onabort = () => (state = 'stopping');
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => console.log(state));
  process.stdin.resume();
  console.log(state);
`;

test.each([
  ['SIGTERM', 'SIGTERM', 'stopping'],
  ['SIGHUP', 'SIGHUP', 'stopping'],
  ['SIGINT', 'SIGTERM', 'stopping'],
  ['SIGINT', 'SIGINT', 'killing'],
  ['SIGTERM', 'SIGINT', 'killing'],
] as const)('after %s and %s, the launcher is %s its processes', async (first, second, expected) => {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', PROGRAM]);
  using resources = new DisposableStack();
  resources.defer(() => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe('running');
  child.kill(first);
  expect((await lines.next()).value).toBe('stopping');
  child.kill(second);
  expect((await lines.next()).value).toBe(expected);
});
