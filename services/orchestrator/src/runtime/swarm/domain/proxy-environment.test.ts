import { expect, test } from 'vitest';
import { proxyEnvironment } from './proxy-environment.ts';

test('agents use the proxy for everything except WHOOSH, by both spellings', () => {
  const direct = ['http://whoosh:8080', 'nats://backbeat-nats:4222, nats://[fd00::1]:4222'];
  const proxy = 'http://egress:3128';
  const exceptions = 'localhost,127.0.0.1,::1,egress,whoosh,backbeat-nats,fd00::1';
  expect(proxyEnvironment(proxy, direct)).toEqual({
    http_proxy: proxy,
    https_proxy: proxy,
    no_proxy: exceptions,
    HTTP_PROXY: proxy,
    HTTPS_PROXY: proxy,
    NO_PROXY: exceptions,
  });
});
