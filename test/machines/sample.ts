import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { startGitea } from '@whoosh/servers';
import { prepareSample } from '@whoosh/sample-gitea';
import { addressOf } from './network.ts';

const GITEA = { host: addressOf(1), port: 3000 };
export const GITEA_URL = `http://${GITEA.host}:${GITEA.port}`;

/** Starts a Gitea with the sample repositories, which the machines reach over their network. */
export async function startSample(
  resources: AsyncDisposableStack,
  tokens: { readonly operator: string; readonly dev: string },
): Promise<void> {
  const gitea = resources.use(await startGitea({ settings: { server: { ROOT_URL: `${GITEA_URL}/` } } }));
  const forwarder = createServer((client) => {
    const server = connect(gitea.port, '127.0.0.1');
    pipeline(client, server, client, () => undefined);
  }).listen(GITEA.port, GITEA.host);
  await once(forwarder, 'listening');
  resources.defer(() => void forwarder.close());
  await prepareSample({ ...gitea, password: gitea.admin.password, tokens, print: console.log });
}
