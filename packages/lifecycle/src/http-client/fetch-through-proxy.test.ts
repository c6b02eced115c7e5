import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { fetchThroughProxy } from './fetch-through-proxy.ts';

test('a request goes through the proxy of the environment, unless it is for this machine', async () => {
  await using proxy = createServer((request, response) => {
    if (request.url?.endsWith('/old')) response.writeHead(302, { location: '/new' }).end();
    else if (request.url?.endsWith('/empty')) response.writeHead(204).end();
    else void text(request).then((body) => response.end(`${request.method} ${request.url} ${body}`));
  }).listen(0, '127.0.0.1');
  proxy.on('connect', (_, socket) => socket.resume().end('HTTP/1.1 407 Login\r\n\r\n'));
  await once(proxy, 'listening');
  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  vi.stubEnv('http_proxy', address).stubEnv('https_proxy', address).stubEnv('no_proxy', 'other.invalid');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { signal } = new AbortController();
  const post = (url: string) =>
    fetchThroughProxy(url, { signal, redirect: 'manual', method: 'POST', body: 'ü' });

  expect(await (await post('http://chat.invalid/a')).text()).toBe('POST http://chat.invalid/a ü');
  expect(await (await post(`http://${address}/a`)).text()).toBe('POST /a ü');
  expect((await post('http://chat.invalid/empty')).status).toBe(204);
  expect((await post('http://chat.invalid/old')).status).toBe(302);
  const followed = await fetchThroughProxy('http://chat.invalid/old', { signal });
  expect(await followed.text()).toBe('GET http://chat.invalid/new ');
  await expect(post('https://chat.invalid/')).rejects.toMatchObject({
    code: 'ERR_PROXY_TUNNEL',
    statusCode: 407,
  });
});

test('a request for this machine avoids the proxy also when Node uses it for all others', async () => {
  await using server = createServer((_, response) => response.end('direct')).listen(0, '127.0.0.1');
  await using proxy = createServer((_, response) => response.end('proxied')).listen(0, '127.0.0.1');
  proxy.on('connect', (_, socket) => socket.resume().end('HTTP/1.1 403 Forbidden\r\n\r\n'));
  await Promise.all([once(server, 'listening'), once(proxy, 'listening')]);
  const [url, proxyUrl] = [server, proxy].map(
    (each) => `http://127.0.0.1:${(each.address() as AddressInfo).port}`,
  );
  const program = `
    const { fetchThroughProxy } = await import(${JSON.stringify(import.meta.resolve('./fetch-through-proxy.ts'))});
    const response = await fetchThroughProxy('${url}', { signal: new AbortController().signal }).catch(() => undefined);
    console.log(await response?.text());`;
  const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: proxyUrl };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
    env,
  });
  expect(stdout).toBe('direct\n');
});

test('behind a proxy, a body that is aborted fails with the reason of the signal', async () => {
  await using proxy = createServer((_, response) => response.write('part')).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  vi.stubEnv('http_proxy', `127.0.0.1:${(proxy.address() as AddressInfo).port}`).stubEnv(
    'no_proxy',
    'other.invalid',
  );
  onTestFinished(() => void vi.unstubAllEnvs());
  const stop = new AbortController();
  const body = (await fetchThroughProxy('http://files.invalid/a', { signal: stop.signal })).text();
  stop.abort(new Error('no further data'));
  await expect(body).rejects.toThrow('no further data');
});
