import { NoSandbox, workingBubblewrap } from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { type Env } from './dev-settings.ts';

/** What the services need for `WHOOSH_SANDBOX=on`. Throws when the machine cannot start a sandbox, because no task could run. */
export async function sandboxEnvironment(env: Env, print: PrintLine): Promise<Env> {
  if (env['WHOOSH_SANDBOX'] !== 'on') return {};
  try {
    return { WHOOSH_SANDBOX_PROGRAM: await workingBubblewrap({ env, print }) };
  } catch (cause) {
    if (cause instanceof NoSandbox)
      cause.message +=
        '\nWith `whoosh up --no-sandbox` or WHOOSH_SANDBOX=off, agents run as your user instead.';
    throw cause;
  }
}
