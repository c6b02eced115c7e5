import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const run = promisify(execFile);
const MODULE = new URL('loopback-proxy.ts', import.meta.url).href;

/** Requests a server of this machine with `fetch` and with `node:http`, in a process whose proxy does not exist. */
const PROGRAM = `
  import http from 'node:http';
  const { bypassProxyForLoopback } = await import(${JSON.stringify(MODULE)});
  if (process.argv[1] === 'bypass') bypassProxyForLoopback();
  const server = http.createServer((_request, response) => response.end('here')).listen(0, '127.0.0.1', async () => {
    const url = 'http://127.0.0.1:' + server.address().port;
    const fetched = await fetch(url).then((response) => response.text(), () => 'failed');
    const got = await new Promise((resolve) => http.get(url, (r) => resolve(r.statusCode)).on('error', () => resolve('failed')));
    console.log(fetched, got, process.env.NO_PROXY ?? '-');
    process.exit(0);
  });
`;

async function request(mode: 'bypass' | 'as-it-is', env: Record<string, string>): Promise<string> {
  const { stdout } = await run(process.execPath, ['--input-type=module', '-e', PROGRAM, mode], {
    env: { PATH: process.env['PATH'], ...env },
  });
  return stdout.trim();
}

const PROXY = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: 'http://127.0.0.1:9' };

test('requests to this machine avoid an unavailable proxy, and other exceptions stay', async () => {
  expect(await request('as-it-is', PROXY)).toBe('failed failed -');
  expect(await request('bypass', PROXY)).toBe('here 200 localhost,127.0.0.1,::1');
  expect(await request('bypass', { ...PROXY, NO_PROXY: 'db.example' })).toBe(
    'here 200 db.example,localhost,127.0.0.1,::1',
  );
});

test('an exception for all hosts stays as it is', async () => {
  expect(await request('bypass', { ...PROXY, NO_PROXY: '*' })).toBe('here 200 *');
});
