import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readUcxlAddress, ucxlAddress } from './ucxl.ts';

test('reads the parts of an address', () => {
  expect(readUcxlAddress('ucxl://agent:7:qa-lead@acme.shop:t-1/*^/council/gate-tests.md')).toEqual({
    agent: 'agent:7',
    role: 'qa-lead',
    project: 'acme.shop',
    task: 't-1',
    path: 'council/gate-tests.md',
  });
});

test.for([
  'http://a:b@p:t/*^/x',
  'ucxl://a@p:t/*^/x',
  'ucxl://a:b@p/*^/x',
  'ucxl://a:b@p:t/x',
  'ucxl://a:b@p:t/*~/x',
  'ucxl://a:b@p:t/*^/',
  'ucxl://a:b@p:t/*^/x//y',
  'ucxl://a:b@p:t/*^/../x',
  'ucxl://a:b@p:t/*^/x/.',
  'ucxl://a:b@p:t/*^/ x',
  'ucxl://a:b@p/q:t/*^/x',
  'ucxl://a:b@p:t/*^/x\n',
  `ucxl://a:b@p:t/*^/${'x'.repeat(900)}`,
])('%s is no address', (text) => {
  expect(readUcxlAddress(text)).toBeUndefined();
});

test('every address that WHOOSH makes can be read', async () => {
  const path = fc.stringMatching(/^[A-Za-z0-9._/-]{1,200}$/);
  await fc.assert(
    fc.property(fc.string({ minLength: 1, maxLength: 100 }), path, (project, written) => {
      const parts = { agent: 'agent:7', role: 'eng-lead', project, task: 't', path: written };
      expect(readUcxlAddress(ucxlAddress(parts))).toMatchObject({
        agent: 'agent:7',
        role: 'eng-lead',
        task: 't',
      });
    }),
  );
});
