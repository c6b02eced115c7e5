/** The Gitea server of a dev run, which has the sample repositories. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { prepareSample } from '@whoosh/sample-gitea';
import { giteaCommand } from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { freePort, freePortNear, type ProcessSpec } from '@whoosh/servers/processes';
import { OLD_SAMPLE_FILE, SAMPLE_FOLDER, SAMPLE_PORT_FILE } from './data-directory.ts';
import { type DevSecrets } from './secrets.ts';

const PROBE_TIMEOUT_MS = 5_000;

export interface SampleServer {
  readonly url: string;
  readonly spec: ProcessSpec;
  /** Creates the accounts and the sample, or imports the old one. The server must be ready. */
  prepare(): Promise<void>;
}

export async function sampleServer(
  dataDirectory: string,
  secrets: DevSecrets,
  print: PrintLine,
): Promise<SampleServer> {
  const directory = join(dataDirectory, SAMPLE_FOLDER);
  const password = secrets.gitea_password.value;
  const { program, access } = await giteaCommand({
    directory,
    port: await choosePort(dataDirectory, print),
    password,
  });
  const { url, databaseFile, repositoriesDirectory } = access;
  if (access.directory !== directory)
    print(
      `  ! Gitea does not run as root, and another user cannot read this folder. Its data is in ${access.directory}`,
    );
  const ready = async (): Promise<true | string> => {
    const reply = await fetch(`${url}/api/healthz`, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }).catch(
      () => undefined,
    );
    await reply?.body?.cancel();
    return reply === undefined ? 'no answer' : reply.ok || `answers ${reply.status}`;
  };
  const tokens = { operator: secrets.gitea_token.value, dev: secrets.gitea_dev_token.value };
  const oldStateFile = join(dataDirectory, OLD_SAMPLE_FILE);
  return {
    url,
    spec: { ...program, name: 'gitea', ready },
    prepare: () =>
      prepareSample({ url, databaseFile, repositoriesDirectory, password, tokens, oldStateFile, print }),
  };
}

/** The port of the run before, if it is free: tasks and comments link to it. */
async function choosePort(dataDirectory: string, print: PrintLine): Promise<number> {
  const path = join(dataDirectory, SAMPLE_PORT_FILE);
  const known = Number(await readFile(path, 'utf8').catch(() => ''));
  const port = known > 0 ? await freePortNear(known) : await freePort();
  if (known > 0 && port !== known)
    print(
      `  ! port ${known} is taken by another program; Gitea takes ${port}, and older links to it do not work`,
    );
  await mkdir(dataDirectory, { recursive: true, mode: 0o700 });
  await writeFile(path, String(port));
  return port;
}
