import { expect, test } from 'vitest';
import * as z from 'zod';
import { type DatabaseAddress } from './database-address.ts';
import { readEnv } from './env.ts';
import { databaseConfig, databaseProblems } from './resolve.ts';
import { databaseEnv } from './variable-groups.ts';

const addressOf = (env: Record<string, string>) =>
  databaseConfig(readEnv(z.object(databaseEnv), env)).url as DatabaseAddress;

test('while the password changes, the address has the password that the server accepts', () => {
  const address = addressOf({ WHOOSH_DATABASE_PASSWORD: 'new', WHOOSH_DATABASE_PASSWORD_PREVIOUS: 'old' });
  const first = address.reveal();
  expect(first).toContain(':new@');
  expect(address.reject(first)).toBe(true);
  expect(address.reveal()).toContain(':old@');
  // Another connection was rejected at the same time.
  expect(address.reject(first)).toBe(true);
  expect(address.reveal()).toContain(':old@');
});

test('there is no other address with one password', () => {
  const address = addressOf({ WHOOSH_DATABASE_PASSWORD: 'only' });
  expect(address.reject(address.reveal())).toBe(false);
  expect(address.reveal()).toContain(':only@');
});

test.each([
  [{ WHOOSH_DATABASE_SSL_MODE: 'verify-ca' }, 'WHOOSH_DATABASE_SSL_CA_FILE is required'],
  [{ WHOOSH_DATABASE_SSL_CA: '/etc/ca.pem' }, 'WHOOSH_DATABASE_SSL_CA: must be a certificate'],
  [{ WHOOSH_DATABASE_URL: 'postgres://db/whoosh?sslmode=required' }, 'must have one of these as sslmode'],
])('%o is rejected with the reason', (env, reason) => {
  const given = { WHOOSH_DATABASE_HOST: 'db', ...env };
  expect(() => readEnv(z.object(databaseEnv), given, { check: databaseProblems })).toThrow(reason);
});
