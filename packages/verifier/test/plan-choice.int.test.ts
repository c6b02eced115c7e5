import assert from 'node:assert';
import { expect, test } from 'vitest';
import { readCommitRules } from '@whoosh/workspace';
import { choosePlan } from '../src/choice/choose-plan.ts';
import { checksOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from './open-verifier.ts';

test('a guess that waits for the server of the workflow is stopped long before the limit of a check', async () => {
  const checks = checksOf([
    String.raw`test -n "$PORT" || sleep 3600; printf 'TAP version 13\nok 1 - reads\n1..1\n'`,
  ]);
  await using origin = await TestRepository.create({ checks });
  const rules = await readCommitRules(origin.options().repository, origin.main);
  assert(typeof rules !== 'string');
  const translation = {
    ...origin.plan,
    services: [{ name: 'db', run: 'sleep 3600', ready: 'true' }],
    env: { PORT: '{db.port}' },
  };
  const chosen = await choosePlan(
    { ...rules, candidates: { guess: origin.plan, translation, leftOut: [] } },
    {
      choices: { isIsolated: true, read: () => Promise.resolve(null), write: () => Promise.resolve() },
      decidesAnew: false,
      verifierOf: (plan) => Promise.resolve(verifierOf(origin, { plan, timeoutMs: 3_600_000 })),
    },
  );
  expect(chosen.choice).toMatchObject({ uses: 'workflow', reason: 'guess_incomplete' });
});
