import { describe, expect, test } from 'vitest';
import { afterSteps, type DeployedSecrets, secretSteps } from './secret-steps.ts';

const OVERLAP = { nowMs: 10_000, overlapMs: 1_000 };
const wanted = { jwt_secret: 'new', gitea_token: 'a', anthropic_api_key: 'key' };

test('one step for a new stack, and when nothing has changed', () => {
  const only = [{ values: wanted, accepted: {} }];
  expect(secretSteps(wanted, {}, OVERLAP)).toEqual(only);
  expect(secretSteps(wanted, afterSteps(wanted, {}, OVERLAP), OVERLAP)).toEqual(only);
});

test('services accept a new value before one of them uses it', () => {
  const deployed = { jwt_secret: { value: 'old' }, gitea_token: { value: 'a' } };
  expect(secretSteps(wanted, deployed, OVERLAP)).toEqual([
    { values: { ...wanted, jwt_secret: 'old' }, accepted: { jwt_secret: 'new' } },
    { values: wanted, accepted: { jwt_secret: 'old' } },
  ]);
});

test('NATS servers know the new password of the others before one of them checks it', () => {
  const [first] = secretSteps({ nats_routes: 'new' }, { nats_routes: { value: 'old' } }, OVERLAP);
  expect(first).toEqual({ values: { nats_routes: 'old' }, accepted: { nats_routes: 'new' } });
});

test('one step for a secret that another system checks', () => {
  const deployed = { jwt_secret: { value: 'new' }, gitea_token: { value: 'former' } };
  expect(secretSteps(wanted, deployed, OVERLAP).map(({ values }) => values)).toEqual([wanted]);
});

describe('the former value', () => {
  const changed = afterSteps(wanted, { jwt_secret: { value: 'old' } }, OVERLAP);
  const acceptedAt = (nowMs: number, deployed: DeployedSecrets) =>
    secretSteps(wanted, deployed, { ...OVERLAP, nowMs })[0]?.accepted;

  test('stays valid for the overlap', () => {
    expect(acceptedAt(10_999, changed)).toEqual({ jwt_secret: 'old' });
    expect(acceptedAt(11_000, changed)).toEqual({});
  });

  test('is still known after another deployment', () => {
    const later = afterSteps(wanted, changed, { ...OVERLAP, nowMs: 10_500 });
    expect(acceptedAt(10_999, later)).toEqual({ jwt_secret: 'old' });
    expect(acceptedAt(11_000, later)).toEqual({});
  });

  test('is forgotten after the overlap', () => {
    const { jwt_secret: secret } = afterSteps(wanted, changed, { ...OVERLAP, nowMs: 11_000 });
    expect(secret).toEqual({ value: 'new' });
  });
});

test('after a theft, the former value ends with the deployment of the new one', () => {
  const stolen = { jwt_secret: { value: 'old' } };
  const atOnce = { ...OVERLAP, overlapMs: 0 };
  expect(secretSteps(wanted, stolen, atOnce).map(({ accepted }) => accepted)).toEqual([
    { jwt_secret: 'new' },
    { jwt_secret: 'old' },
    {},
  ]);
  const next = secretSteps(wanted, afterSteps(wanted, stolen, atOnce), OVERLAP);
  expect(next.map(({ accepted }) => accepted)).toEqual([{}]);
});
