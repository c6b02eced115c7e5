import { isNeeded } from '@whoosh/contracts/check-verdicts';
import { assert } from '@whoosh/stdx';
import { expect, test } from 'vitest';
import { readCommitRules } from '@whoosh/workspace';
import { TestRepository } from '@whoosh/workspace/testing';
import { verifierOf, verifyChange } from './open-verifier.ts';

/** Each call of the result commits a change, and verifies it against the commit before, with one store of results. */
async function changesOf(origin: TestRepository) {
  const rules = await readCommitRules(origin.options().repository, origin.main);
  assert(typeof rules !== 'string', 'the rules are valid');
  const stored = new Map<string, string>();
  const verifier = verifierOf(origin, {
    plan: rules.plan,
    store: {
      read: (key) => Promise.resolve(stored.get(JSON.stringify(key)) ?? null),
      write: (key, result) => Promise.resolve(stored.set(JSON.stringify(key), result)),
    },
  });
  let head = origin.main;
  return async (files: Record<string, string | null>) => {
    origin.transcript.length = 0;
    const base = head;
    head = origin.commit(files);
    const { checks, proof, notices } = await verifyChange(verifier, {
      base,
      head,
      proof: { title: 'Fix it' },
    });
    return {
      results: checks
        .map((it) => `${it.name}: ${isNeeded(it) ? (it.cause ?? it.status) : 'not needed'}`)
        .join(', '),
      ran: origin.transcript.map(({ title }) => title).join(', '),
      notices: [...rules.notices, ...notices].join(' '),
      proof: proof?.verdict,
    };
  };
}

const testOf = (path: string, value: number) =>
  `require('node:test').test('is ${value}', () => require('node:assert').equal(require('${path}'), ${value}));\n`;

test('only the checks whose paths a change touches run, also on the base and in the proof', async () => {
  await using origin = await TestRepository.create(
    {},
    {
      '.whoosh.yaml':
        'checks: [{name: api, run: test -f api/a, paths: [api/, apl]}, {name: web, run: node --test, paths: web}]',
      'api/a': 'a',
      'web/n.js': 'module.exports = 1;',
    },
  );
  const change = await changesOf(origin);
  expect(await change({ 'web/n.js': 'module.exports = 2;', 'web/n.test.js': testOf('./n.js', 2) })).toEqual({
    results: 'web: passed, api: not needed',
    proof: 'proven',
    ran: expect.not.stringContaining('api'),
    notices: expect.stringContaining('no file matches `apl` in'),
  });
  expect(await change({})).toMatchObject({
    results: 'api: passed, web: passed',
    ran: expect.stringContaining('api'),
  });
  expect(await change({ 'README.md': 'a' })).toMatchObject({
    results: 'api: not needed, web: not needed',
    ran: '',
  });
  expect((await change({ 'db/a.sql': 'b' })).results).toBe('db: uncovered, api: not needed, web: not needed');
  expect((await change({ 'api/a': null, 'web/a': 'a' })).results).toBe('api: failed, web: passed');
});

const scripts = { test: 'node --test' };
const WEB = {
  'web/package.json': JSON.stringify({ scripts }),
  'web/n.js': 'module.exports = 1;',
  'web/n.test.js': testOf('./n.js', 1),
};

test('a nested project that cannot be installed blocks only its own changes', async () => {
  await using origin = await TestRepository.create(
    {},
    {
      ...WEB,
      'x/y/package.json': JSON.stringify({ scripts, dependencies: { a: 'file:missing.tgz' } }),
    },
  );
  const change = await changesOf(origin);
  expect(await change({ 'web/b.js': '' })).toMatchObject({
    results: 'npm test (web): passed, npm test (x/y): not needed',
    ran: expect.not.stringContaining('x/y'),
  });
  expect(await change({ 'shared.json': '' })).toMatchObject({
    results: 'npm test (web): passed',
    notices: expect.stringContaining('Not checked: `npm test (x/y)`'),
  });
  expect((await change({ 'x/y/b.js': '' })).results).toContain('(x/y): preparation');
});

test('a nested project is checked when a project changes that only its sources name', async () => {
  await using origin = await TestRepository.create(
    {},
    {
      ...WEB,
      'web/m.js': 'module.exports = 1;',
      'x/y/package.json': WEB['web/package.json'],
      'x/y/m.test.js': testOf('../../web/m', 1),
    },
  );
  const change = await changesOf(origin);
  expect(await change({ 'web/m.js': '' })).toMatchObject({
    results: 'npm test (web): passed, npm test (x/y): failed',
    ran: expect.not.stringContaining('(web) again'),
  });
});
