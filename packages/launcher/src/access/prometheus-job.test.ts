import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { prometheusJob } from './prometheus-job.ts';

test('the job works behind a proxy with HTTPS and a path', () => {
  expect(parse(prometheusJob({ gateway: 'https://example.com/whoosh/', token: '123' }))).toMatchObject({
    scrape_configs: [
      {
        scheme: 'https',
        metrics_path: '/whoosh/metrics/replica',
        authorization: { credentials: '123' },
        http_sd_configs: [{ url: 'https://example.com/whoosh/metrics/targets' }],
        relabel_configs: [{ replacement: 'example.com' }],
      },
    ],
  });
});

test.each(['whoosh:8080', 'example.com'])('%s is refused as an address', (gateway) => {
  expect(() => prometheusJob({ gateway, token: 't' })).toThrow('is no address such as');
});
