import express from 'express';
import { describe, expect, test } from 'vitest';
import { ConfigError, readEnv } from '@whoosh/lifecycle/config';
import { Env, gatewayConfig, problems as settingProblems } from './config.ts';

const GOOD = {
  WHOOSH_AUTH_JWT_SECRET: 'a-secret-of-at-least-32-characters!',
  WHOOSH_AUTH_SERVICE_TOKENS: 'first-token,second~token+/=',
};

function problems(env: Record<string, string>): readonly string[] {
  try {
    readEnv(Env, { ...GOOD, ...env }, { check: settingProblems });
    return [];
  } catch (cause) {
    if (cause instanceof ConfigError) return cause.problems;
    throw cause;
  }
}

describe('a service token that cannot work', () => {
  test.each([
    ['WHOOSH_AUTH_SERVICE_TOKENS', 'hunter2 with spaces', 'token 1 of 1'],
    ['WHOOSH_AUTH_SERVICE_TOKENS', 'fine,hünter2', 'token 2 of 2'],
    ['WHOOSH_AUTH_SERVICE_TOKENS', 'hunter2.b.c', 'JWT'],
    ['WHOOSH_AUTH_SERVICE_TOKENS_PREVIOUS', 'hunter2.b.', 'JWT'],
    ['WHOOSH_AUTH_SERVICE_TOKENS', `hunter2${'x'.repeat(8_192)}`, 'longer'],
  ])('%s=%s is reported with the reason', (name, value, why) => {
    const reported = problems({ [name]: value });
    expect(reported).toHaveLength(1);
    expect(reported[0]).toContain(name);
    expect(reported[0]).toContain(why);
    expect(reported[0]).not.toContain('nter2');
  });

  test('valid service tokens are accepted', () => {
    expect(problems({})).toEqual([]);
    expect(problems({ WHOOSH_AUTH_SERVICE_TOKENS: 'a.b,a.b.c.d' })).toEqual([]);
  });
});

describe('WHOOSH_SERVER_TRUSTED_PROXIES', () => {
  test.each(['10.0.0.0/8', '127.0.0.1, ::1', 'loopback,fd00::/8', '::ffff:10.0.0.1'])(
    'accepts %s',
    (value) => {
      expect(problems({ WHOOSH_SERVER_TRUSTED_PROXIES: value })).toEqual([]);
      // Express must accept the same value, otherwise the server fails later.
      const { WHOOSH_SERVER_TRUSTED_PROXIES: all } = readEnv(Env, {
        ...GOOD,
        WHOOSH_SERVER_TRUSTED_PROXIES: value,
      });
      expect(() => express().set('trust proxy', [...all])).not.toThrow();
    },
  );

  test.each(['proxy.example.com', '10.0.0.0/33', '300.1.1.1', '10.0.0.1,true', '0.0.0.0/0', '::/0'])(
    'rejects %s and names the variable',
    (value) => {
      const reported = problems({ WHOOSH_SERVER_TRUSTED_PROXIES: value });
      expect(reported).toHaveLength(1);
      expect(reported[0]).toContain('WHOOSH_SERVER_TRUSTED_PROXIES');
    },
  );
});

describe('receivers of events', () => {
  const secret = { WHOOSH_RECEIVERS_SECRET: 'a-secret-of-at-least-32-characters!' };

  test('n8n and others, each with its address', () => {
    const env = readEnv(Env, {
      ...GOOD,
      ...secret,
      WHOOSH_N8N_BASE_URL: 'http://n8n:5678',
      WHOOSH_RECEIVERS: 'chat=https://example.com/hook?key=a=b,\naudit=http://10.0.0.7/',
    });
    expect(gatewayConfig(env, 'c').receivers).toEqual([
      { name: 'n8n', url: 'http://n8n:5678', isN8n: true },
      { name: 'chat', url: 'https://example.com/hook?key=a=b', isN8n: false },
      { name: 'audit', url: 'http://10.0.0.7/', isN8n: false },
    ]);
  });

  test.each([
    ['without a secret', { WHOOSH_N8N_BASE_URL: 'http://n8n:5678' }, 'WHOOSH_RECEIVERS_SECRET'],
    ['without a name', { ...secret, WHOOSH_RECEIVERS: 'https://hunter2' }, 'name=address'],
    ['with the name n8n', { ...secret, WHOOSH_RECEIVERS: 'n8n=https://hunter2' }, 'not n8n'],
    ['without http', { ...secret, WHOOSH_RECEIVERS: 'chat=ftp://hunter2' }, 'the address of chat'],
    ['twice', { ...secret, WHOOSH_RECEIVERS: 'a=http://hunter2,a=http://b' }, 'a name of its own'],
  ])('a receiver %s is reported without its address', (_case, env, why) => {
    const reported = problems(env);
    expect(reported).toHaveLength(1);
    expect(reported[0]).toContain(why);
    expect(reported[0]).not.toContain('hunter2');
  });
});
