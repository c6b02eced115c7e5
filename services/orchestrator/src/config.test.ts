import { resolve } from 'node:path';
import { nkeys } from '@nats-io/nats-core';
import { newPrivateKey, readSigner, trustedKeyLine } from '@whoosh/beat-signatures';
import { Secret } from '@whoosh/lifecycle/config';
import { expect, test } from 'vitest';
import { agentProcessEnvironment, problems } from './config.ts';

const addresses = { endpoint: 'http://127.0.0.1:8080', natsUrl: 'nats://127.0.0.1:4222', cluster: 'demo' };

test("only a host with a sandbox gets the password of the company's proxy", () => {
  const own = { HTTPS_PROXY: 'http://ada:hunter2@proxy:3128' };
  const proxies = [false, true].map(
    (hasSandbox) => agentProcessEnvironment(own, addresses, hasSandbox)['HTTPS_PROXY'],
  );
  expect(proxies).toEqual(['http://proxy:3128', own.HTTPS_PROXY]);
});

test('an agent process gets the trusted keys by an absolute path, and no secret of this service', () => {
  const environment = agentProcessEnvironment(
    {
      PIP_INDEX_URL: 'https://ada:hunter2@pypi.example.com/simple',
      JAVA_HOME: '/opt/jdk',
      NPM_TOKEN: 'hunter2',
      NODE_COMPILE_CACHE: '/var/cache/node',
      BACKBEAT_KEYS_FILE: 'secrets/keys',
      BACKBEAT_REQUIRE_SIGNATURES: 'true',
      BACKBEAT_SIGNING_KEY: 'hunter2',
      WHOOSH_AUTH_JWT_SECRET: 'hunter2',
      WHOOSH_AGENT_VOUCHER_KEY: 'hunter2',
      WHOOSH_AGENT_VOUCHER_KEY_FILE: 'secrets/hunter2',
      NATS_USER: 'orchestrator',
      NATS_PASSWORD: 'hunter2',
      NATS_PASSWORD_FILE: 'secrets/hunter2',
      NATS_CREDENTIALS_FILE: 'secrets/hunter2',
      WHOOSH_AGENT_NATS_CREDENTIALS_FILE: 'agents.creds',
      WHOOSH_AGENT_NATS_SEED: 'hunter2',
    },
    addresses,
  );
  expect(environment).toEqual({
    PIP_INDEX_URL: 'https://pypi.example.com/simple',
    JAVA_HOME: '/opt/jdk',
    NODE_COMPILE_CACHE: '/var/cache/node',
    BACKBEAT_KEYS_FILE: resolve('secrets/keys'),
    BACKBEAT_REQUIRE_SIGNATURES: 'true',
    NATS_CREDENTIALS_FILE: resolve('agents.creds'),
    WHOOSH_COORDINATOR: 'true',
    WHOOSH_ENDPOINT: addresses.endpoint,
    CHORUS_BACKBEAT_NATS_URL: addresses.natsUrl,
    CHORUS_BACKBEAT_CLUSTER_ID: 'demo',
    BACKBEAT_ADMIN_PORT: '0',
  });
});

test('required signatures need the key of a pulse', () => {
  const line = trustedKeyLine(readSigner('k1', newPrivateKey()), '@pulse');
  const signed = { BACKBEAT_REQUIRE_SIGNATURES: true };
  const keyProblems = (env: Parameters<typeof problems>[0]) =>
    problems(env).filter((problem) => problem.startsWith('BACKBEAT_'));
  expect(keyProblems(signed)).toEqual([
    'BACKBEAT_REQUIRE_SIGNATURES: BACKBEAT_KEYS must have a key of @pulse',
  ]);
  expect(keyProblems({ ...signed, BACKBEAT_KEYS: line })).toEqual([]);
  expect(keyProblems({ BACKBEAT_KEYS: 'k1 @pulse' })).toEqual([
    expect.stringMatching(/^BACKBEAT_KEYS: line 1/),
  ]);
});

test.each([
  ['process runtime', { WHOOSH_AGENT_RUNTIME: 'process' }, true],
  ['development', { ENVIRONMENT: 'development' }, true],
  ['production without a runtime', { ENVIRONMENT: 'production' }, false],
  ['no runtime', { WHOOSH_AGENT_RUNTIME: 'none', ENVIRONMENT: 'development' }, false],
] as const)('with signatures required and no voucher key: %s', (_name, env, isRefused) => {
  const found = problems({ ...env, BACKBEAT_REQUIRE_SIGNATURES: true });
  expect(found.some((problem) => problem.startsWith('WHOOSH_AGENT_VOUCHER_KEY is required'))).toBe(isRefused);
  const voucherKey = new Secret(newPrivateKey());
  expect(
    problems({ ...env, BACKBEAT_REQUIRE_SIGNATURES: true, WHOOSH_AGENT_VOUCHER_KEY: voucherKey }),
  ).not.toContainEqual(expect.stringMatching(/^WHOOSH_AGENT_VOUCHER_KEY/));
});

test('an invalid voucher key is reported at the start', () => {
  expect(problems({ WHOOSH_AGENT_VOUCHER_KEY: new Secret('hunter2') })).toContainEqual(
    expect.stringMatching(/^WHOOSH_AGENT_VOUCHER_KEY: must be a private key/),
  );
});

test('with a NATS user, the service needs the key that admits agents', () => {
  const env = { WHOOSH_AGENT_RUNTIME: 'process', NATS_USER: 'orchestrator' } as const;
  const seedProblems = (over: Parameters<typeof problems>[0]) =>
    problems({ ...env, ...over }).filter((problem) => problem.startsWith('WHOOSH_AGENT_NATS_SEED'));
  const [account, user] = [nkeys.createAccount(), nkeys.createUser()].map(
    (key) => new Secret(Buffer.from(key.getSeed()).toString()),
  );
  expect(seedProblems({})).toEqual([expect.stringContaining('is required with NATS_USER')]);
  expect(seedProblems({ WHOOSH_AGENT_RUNTIME: 'none' })).toEqual([]);
  expect(seedProblems({ WHOOSH_AGENT_NATS_SEED: account })).toEqual([]);
  expect(seedProblems({ WHOOSH_AGENT_NATS_SEED: user })).toEqual([
    expect.stringContaining('must be the seed of an account key'),
  ]);
});
