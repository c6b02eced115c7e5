import { MemoryForge } from '@whoosh/forge/memory';
import { expect, test } from 'vitest';
import { WriteAccess } from './write-access.ts';

function open({ acceptOwnUser = false } = {}) {
  const clock = { time: 0, now: () => clock.time };
  const memory = new MemoryForge(clock);
  const id = memory.createRepository('dev/shop');
  for (const login of ['whoosh', 'writer', 'renovate', 'talbot', 'release-bot'])
    memory.setRole(id, login, 'write');
  memory.setRole(id, 'reader', 'read');
  const forge = memory.as('whoosh');
  const reads = { count: 0 };
  const repository = forge.repository.bind(forge);
  forge.repository = (giteaId) => {
    reads.count += 1;
    return repository(giteaId);
  };
  forge.isSystemUser = (login) => login === 'its-ci';
  const access = new WriteAccess({ forge, clock, bots: ['Builder', '!release-bot'], acceptOwnUser });
  return { clock, memory, reads, refusalOf: (login: string) => access.refusalOf(id, login) };
}

test.each([
  ['dev', undefined],
  ['Writer', undefined],
  ['reader', 'no_write_access'],
  ['builder', 'bot'],
  ['Renovate', 'bot'],
  ['dependabot', 'bot'],
  ['woodpecker-ci', 'bot'],
  ['deploy_bot', 'bot'],
  ['talbot', undefined],
  ['release-bot', undefined],
  ['its-ci', 'bot'],
  ['whoosh', 'own_user'],
  ['nobody-with-this-name', 'no_write_access'],
])('the refusal for %s is %s', async (login, expected) => {
  expect(await open().refusalOf(login)).toBe(expected);
});

test('accepts the own user when the setting allows it', async () => {
  expect(await open({ acceptOwnUser: true }).refusalOf('whoosh')).toBeUndefined();
});

test('asks for the users with write access once a minute, after a failure, and when the clock was set back', async () => {
  const { clock, memory, reads, refusalOf } = open({ acceptOwnUser: true });
  memory.failure = 'server_error';
  await expect(refusalOf('writer')).rejects.toMatchObject({ kind: 'server_error' });
  memory.failure = undefined;
  for (const time of [0, 59_999, 60_000]) {
    clock.time = time;
    expect(await refusalOf('writer')).toBeUndefined();
  }
  expect(reads.count).toBe(3);
  clock.time = 30_000;
  await refusalOf('writer');
  expect(reads.count).toBe(4);
});
