/** Decides whether agents run in a sandbox, and what they reach from there. An existing installation keeps what it has. */
import { NoSandbox, workingBubblewrap } from '../../servers/bubblewrap.ts';
import { type Guide } from './guide.ts';

const SANDBOX = 'WHOOSH_SANDBOX';
const EGRESS = 'WHOOSH_AGENT_EGRESS';

/** @param isFirst whether this is the sample, or a first start that asks questions */
export async function askSandbox(
  { home, flags, draft, dialog, say }: Guide,
  isFirst: boolean,
): Promise<void> {
  if (flags.sandbox !== undefined) draft.set({ [SANDBOX]: flags.sandbox ? 'on' : 'off' });
  if (!isFirst) return;
  if (draft.env[SANDBOX] === undefined) {
    try {
      await workingBubblewrap({ env: draft.env, print: (text) => say('info', text) });
      draft.set({ [SANDBOX]: 'on' });
    } catch (cause) {
      if (!(cause instanceof NoSandbox)) throw cause;
      say('warn', cause.message);
      if (home.isSample) return say('warn', 'The sample goes on without a sandbox.');
      const isAccepted = await dialog?.confirm(
        'Go on without a sandbox? Agents then run as your user.',
        false,
      );
      if (isAccepted !== true) throw new Error('Repair the sandbox, and repeat this command.', { cause });
      draft.set({ [SANDBOX]: 'off' });
    }
  }
  if (home.isSample || dialog === undefined || draft.env[SANDBOX] !== 'on' || draft.env[EGRESS]) return;
  const reach = await dialog.choose('Agents run in a sandbox. What may they reach?', [
    { value: 'packages', label: 'package registries only' },
    { value: 'open', label: 'the public internet', hint: 'for git dependencies and downloaded binaries' },
  ]);
  draft.set({ [EGRESS]: reach });
}
