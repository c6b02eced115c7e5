import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';

const COMMON = { SAMPLE_SECRET: 'x', WHOOSH_OPENTELEMETRY_ENABLED: 'false', WHOOSH_ADMIN_PORT: '0' };

/** Resolves when all samples have started, or when their process has ended. */
async function start(...variables: Record<string, string>[]) {
  const args = variables.map((own) => JSON.stringify({ ...COMMON, ...own }));
  const child = spawn(process.execPath, [join(import.meta.dirname, 'sample-services.ts'), ...args], {
    env: { BACKBEAT_TIMES: '99', NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const ended = once(child, 'close').then(([code]) => ({ code: code as number, stderr }));
  const [lines, admins] = [[] as string[], [] as string[]];
  const started = Promise.withResolvers<void>();
  createInterface({ input: child.stdout }).on('line', (line) => {
    lines.push(line);
    if (line.includes('service started')) admins.push((JSON.parse(line) as { admin: string }).admin);
    if (admins.length === variables.length) started.resolve();
  });
  await Promise.race([started.promise, ended]);
  return { child, ended, admins, stops: () => lines.filter((line) => line.startsWith('after stage')) };
}

test('each service has its own settings and readiness, and the stages stop in reverse order', async () => {
  const { child, ended, admins, stops } = await start({ BACKBEAT_TIMES: '3' }, {});
  const setDatabase = async (admin = '', state = '') =>
    (await fetch(`${admin}/database/${state}`, { method: 'POST' })).text();
  expect([await setDatabase(admins[0], 'up'), await setDatabase(admins[1], 'down')]).toEqual(['3', '1']);
  const answers = await Promise.all(admins.map((admin) => fetch(`${admin}/ready`)));
  expect(answers.map(({ status }) => status)).toEqual([200, 503]);
  child.kill('SIGINT');
  expect(await ended).toEqual({ code: 0, stderr: '' });
  expect(stops()).toEqual(['after stage 2: SIGINT', 'after stage 1: SIGINT']);
});

test('a failed start names its service, stops the earlier stages, and starts no later one', async () => {
  const { ended, admins, stops } = await start({}, { SAMPLE_FAILS: 'true' }, {});
  expect(await ended).toEqual({ code: 1, stderr: 'sample-2 failed to start: start refused\n' });
  expect(admins).toHaveLength(1);
  expect(stops()).toEqual(['after stage 2: undefined', 'after stage 1: undefined']);
});

test('an invalid setting names its service before any service starts', async () => {
  const { ended, admins } = await start({}, { SAMPLE_HANGS: 'perhaps' });
  expect(await ended).toEqual({
    code: 1,
    stderr: expect.stringMatching(/^sample-2 failed to start: .*SAMPLE_HANGS/s),
  });
  expect(admins).toEqual([]);
});
