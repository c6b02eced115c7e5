import { type Bus } from '@whoosh/bus';
import { CallError, git } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { type KeyState } from '../../pull-requests/domain/signatures.ts';

/** Only the gateway has the key. Gitea does not tell whether an SSH key is verified, so that shows only with the first commit. */
export async function checkSigningKey(bus: Bus, forge: Forge): Promise<KeyState> {
  const reply = await bus.call(git.getSigningKey, {}).catch((error: unknown) => {
    if (error instanceof CallError) return undefined;
    throw error;
  });
  if (reply === undefined) return 'unknown';
  if (reply.key === null) return 'none';
  return (await forge.hasSigningKey(reply.key)) === false ? 'foreign' : 'usable';
}
