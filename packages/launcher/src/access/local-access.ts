import { join } from 'node:path';
import { SUBSCRIBERS } from '@whoosh/contracts';
import { commandLine } from '@whoosh/servers/messages';
import { type Home } from '../home/home.ts';
import { type DevFile } from '../run/dev-file.ts';
import { type Access } from './access.ts';

/** For `whoosh up`. The values are those that the running servers accept. */
export function localAccess({ directory, settingsFile }: Home, file: DevFile): Access {
  const restart = `${commandLine('down')} and ${commandLine('up')}`;
  const tooOld = new Error(`The running WHOOSH is older than this command. Run ${restart}.`);
  return {
    async subscriber() {
      if (Object.keys(file.nats_passwords).length === 0) {
        throw new Error(
          'WHOOSH uses your own NATS server, and does not know its logins. deploy/nats-server.conf shows the user `subscriber` for it.',
        );
      }
      const password = file.nats_passwords[SUBSCRIBERS.user];
      if (password === undefined) throw tooOld;
      return {
        url: file.nats,
        password,
        passwordFile: join(directory, 'secrets', `nats_${SUBSCRIBERS.user}`),
        reach: `This address is for this machine. Others can connect only with a line such as NATS_LISTEN_ADDR=0.0.0.0:4222 in ${settingsFile}.`,
        restart,
      };
    },
    async metrics() {
      if (file.metrics_token === undefined) throw tooOld;
      return { gateway: file.public_url ?? file.gateway, token: file.metrics_token };
    },
  };
}
