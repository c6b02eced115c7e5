import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { runGateway, token } from './running-gateway.ts';

const SCRAPER = { token: 'token-for-metrics' };

test('without a configured token, nobody reads metrics', async () => {
  await using on = await runGateway();
  expect((await on.fetch('/metrics/targets')).status).toBe(401);
});

test('the token reads each listed replica, also a relayed one, and nothing else', async () => {
  await using on = await runGateway({ metricsTokens: [SCRAPER.token], requestsPerMinute: 3 });
  await using relayed = createServer(({ headers }, response) => response.end(`# ${headers.authorization}\n`));
  await once(relayed.listen(0, '127.0.0.1'), 'listening');
  on.other.serveDiscovery({
    version: '1',
    description: 'a replica',
    health: async () => ({ status: 'ok', dependencies: {} }),
    metricsRelay: { address: `localhost:${(relayed.address() as AddressInfo).port}`, token: 'relayed' },
  });
  await on.other.flush();
  const targets = (await on.fetch('/metrics/targets', SCRAPER)).body as { labels: Record<string, string> }[];
  expect(targets.map(({ labels }) => labels['instance'])).toEqual([
    expect.stringMatching(/^other\//),
    'localhost/127-0-0-1',
  ]);
  const read = (query: string, as = SCRAPER) => on.fetch(`/metrics/replica?${query}`, as);
  const own = `service=other&replica=${targets[0]?.labels['__param_replica']}`;
  const { text } = await read(own);
  expect(text).toContain('bus_connected{service="other"} 1');
  expect(text).not.toContain('nodejs_active_handles_total');
  expect((await read('service=localhost&replica=127-0-0-1&via=other')).text).toBe('# Bearer relayed\n');

  const refused = [
    await read('service=localhost&replica=unlisted&via=other'),
    await read('service=other&replica=lost'),
    await read('service=other&replica=*'),
    await read(own, { token: await token('admin') }),
    await on.fetch('/api/v1/tasks', SCRAPER),
  ];
  expect(refused.map(({ status }) => status)).toEqual([503, 503, 400, 401, 401]);
});
