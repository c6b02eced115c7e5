import { describe, expect, test } from 'vitest';
import { type Dialog } from '../dialog.ts';
import { Draft } from '../draft.ts';
import { askSandbox, sandboxOfDemo } from './sandbox.ts';

const [WORKS, FAILS] = [{ WHOOSH_SANDBOX_PROGRAM: '/bin/true' }, { WHOOSH_SANDBOX_PROGRAM: '/bin/false' }];

/** Returns the stored settings. A user who is asked chooses the public internet. */
async function start({
  env = WORKS,
  isFirst = true,
  isSample = false,
  accepts = false,
  flags = {},
  address = '104.16.0.1',
}) {
  const home = { directory: '/missing', settingsFile: '', isCheckout: false, isSample };
  const draft = await Draft.open(home, env, true, () => {});
  const said: string[] = [];
  const dialog = { confirm: async () => accepts, choose: async () => 'open' } as unknown as Dialog;
  await askSandbox({ home, flags, draft, dialog, say: (_, text) => said.push(text) }, isFirst, async () => [
    address,
  ]);
  return { stored: draft.answers.settings, said: said.join('\n') };
}

describe.runIf(process.platform === 'linux')('the question about the sandbox', () => {
  test.each([
    ['a first start', {}, { WHOOSH_SANDBOX: 'on', WHOOSH_AGENT_EGRESS: 'open' }],
    ['the sample', { isSample: true }, { WHOOSH_SANDBOX: 'on' }],
    ['an existing installation', { isFirst: false }, {}],
    ['--sandbox', { isFirst: false, flags: { sandbox: true } }, { WHOOSH_SANDBOX: 'on' }],
    ['--no-sandbox', { flags: { sandbox: false } }, { WHOOSH_SANDBOX: 'off' }],
    ['a user who accepts a machine without one', { env: FAILS, accepts: true }, { WHOOSH_SANDBOX: 'off' }],
  ])('%s', async (_, situation, stored) => {
    expect((await start(situation)).stored).toEqual(stored);
  });

  test('registries at an internal address get a line to paste', async () => {
    expect((await start({})).said).toBe('');
    expect((await start({ address: '10.0.7.3' })).said).toContain(
      'WHOOSH_AGENT_EGRESS_NETWORKS=10.0.7.3/32 to',
    );
  });

  test('on a machine without one, a first start ends, and the sample goes on and says why', async () => {
    await expect(start({ env: FAILS })).rejects.toThrow('Repair the sandbox');
    expect(await start({ env: FAILS, isSample: true })).toEqual({
      stored: {},
      said: expect.stringMatching(/cannot start a sandbox[^]*goes on without/),
    });
  });

  test.each([
    [WORKS, { WHOOSH_SANDBOX: 'on' }],
    [{ ...WORKS, WHOOSH_SANDBOX: 'off' }, {}],
    [FAILS, {}],
  ])('make demo with %j adds %j', async (env, added) => {
    expect(await sandboxOfDemo(env, () => {})).toEqual(added);
  });
});
