import { expect, test } from 'vitest';
import { networkProblem } from './network-problem.ts';

const URL = 'https://gitea.example.com';
const wrapped = (code: string) =>
  new Error('request failed', { cause: Object.assign(new Error('inner'), { code }) });

test.each([
  ['SELF_SIGNED_CERT_IN_CHAIN', 'NODE_EXTRA_CA_CERTS', false],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'NODE_EXTRA_CA_CERTS', false],
  ['CERT_HAS_EXPIRED', 'not valid', false],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'WHOOSH_GITEA_BASE_URL', false],
  ['ECONNREFUSED', URL, true],
])('%s: names %s', (code, text, isRetryable) => {
  const problem = networkProblem(wrapped(code), URL);
  expect(problem.reason).toContain(text);
  expect(problem.isRetryable).toBe(isRetryable);
});
