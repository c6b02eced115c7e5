/** Decides whether agents run in a sandbox, and what they reach from there. An existing installation keeps what it has. */
import { NoSandbox, workingBubblewrap } from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { findRegistryNetworks } from '@whoosh/servers/processes';
import { type Guide } from './guide.ts';
import { type Env } from '../../run/dev-settings.ts';

const SANDBOX = 'WHOOSH_SANDBOX';
const EGRESS = 'WHOOSH_AGENT_EGRESS';
const NETWORKS = 'WHOOSH_AGENT_EGRESS_NETWORKS';
const SAMPLE_WITHOUT = 'The sample goes on without a sandbox.';

/** @param isFirst whether this is the sample, or a first start that asks questions */
export async function askSandbox(
  { home, flags, draft, dialog, say }: Guide,
  isFirst: boolean,
  addressesOf?: (host: string) => Promise<readonly string[]>,
): Promise<void> {
  if (flags.sandbox !== undefined) draft.set({ [SANDBOX]: flags.sandbox ? 'on' : 'off' });
  if (!isFirst) return;
  if (draft.env[SANDBOX] === undefined) {
    if (await canStart(draft.env, say)) draft.set({ [SANDBOX]: 'on' });
    else if (home.isSample) return say('warn', SAMPLE_WITHOUT);
    else if (await dialog?.confirm('Go on without a sandbox? Agents then run as your user.', false))
      draft.set({ [SANDBOX]: 'off' });
    else throw new Error('Repair the sandbox, and repeat this command.');
  }
  if (draft.env[SANDBOX] !== 'on') return;
  if (!home.isSample && dialog !== undefined && !draft.env[EGRESS]) {
    const reach = await dialog.choose('Agents run in a sandbox. What may they reach?', [
      { value: 'packages', label: 'package registries only' },
      { value: 'open', label: 'the public internet', hint: 'for git dependencies and downloaded binaries' },
    ]);
    draft.set({ [EGRESS]: reach });
  }
  if (draft.env[NETWORKS]) return;
  const networks = (await findRegistryNetworks(addressesOf)).join(',');
  if (networks === '') return;
  const advice = `Add the line ${NETWORKS}=${networks} to ${home.settingsFile}, and start again.`;
  say(
    'warn',
    `The package registries have internal addresses here, so installs in the sandbox will fail. ${advice}`,
  );
}

/** For `make demo`, which stores no answers. */
export async function sandboxOfDemo(env: Env, print: PrintLine): Promise<Env> {
  if (env[SANDBOX] || env[`${SANDBOX}_FILE`]) return {};
  if (await canStart(env, (_, text) => print(text))) return { [SANDBOX]: 'on' };
  print(SAMPLE_WITHOUT);
  return {};
}

async function canStart(env: Env, say: Guide['say']): Promise<boolean> {
  try {
    await workingBubblewrap({ env, print: (text) => say('info', text) });
    return true;
  } catch (cause) {
    if (!(cause instanceof NoSandbox)) throw cause;
    say('warn', cause.message);
    return false;
  }
}
