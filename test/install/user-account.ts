/** A person who has Node, npm and git, an empty home folder, and no root rights. For root, that is the user `nobody`. */
import { execFile } from 'node:child_process';
import { chmod, copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { natsServerBinary, repositoryRoot, unprivilegedUser } from '@whoosh/servers';
import { WITHOUT_DOCKER } from '@whoosh/testkit';

const execute = promisify(execFile);
const COMMAND_TIMEOUT_MS = 480_000;
/** How this machine reaches the registries. */
const NETWORK_VARIABLES =
  /^(?:(?:https?|no)_proxy|SSL_CERT_(?:FILE|DIR)|NODE_EXTRA_CA_CERTS|CONDA_\w+|POSTGRES_BIN)$/i;

export interface UserAccount extends AsyncDisposable {
  /** Its name has a space. */
  readonly home: string;
  /** Runs a command in this folder of the home folder, and returns all that it prints. Rejects when it fails. */
  run(folder: string, ...command: readonly string[]): Promise<string>;
  /** Makes the user the owner of a file or folder that the test has written. */
  give(path: string): Promise<void>;
}

export async function createUserAccount(): Promise<UserAccount> {
  const user = await unprivilegedUser();
  const home = await mkdtemp(join(tmpdir(), 'whoosh user '));
  const give = async (path: string) => {
    if (user !== undefined) await execute('chown', ['-R', `${user.uid}:${user.gid}`, path]);
  };
  // The sources of nats-server have tests of their own, and one of them compiles for minutes.
  await mkdir(join(home, 'bin'));
  await copyFile(await natsServerBinary(), join(home, 'bin', 'nats-server'));
  await chmod(home, 0o755);
  await give(home);
  const systemPath = (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter((folder) => !folder.startsWith(repositoryRoot));
  const npmSetting = async (name: string) =>
    (await execute('npm', ['config', 'get', name], { cwd: home })).stdout.trim();
  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => NETWORK_VARIABLES.test(name))),
    ...WITHOUT_DOCKER,
    HOME: home,
    PATH: [join(home, 'bin'), ...systemPath].join(delimiter),
    npm_config_registry: await npmSetting('registry'),
    npm_config_prefix: home,
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
  };
  return {
    home,
    give,
    async run(folder, ...command) {
      const script = 'mkdir -p "$0" && cd "$0" && exec "$@" 2>&1 </dev/null';
      const options = { env, cwd: home, timeout: COMMAND_TIMEOUT_MS, ...user };
      try {
        return (await execute('sh', ['-c', script, folder, ...command], options)).stdout;
      } catch (cause) {
        const { stdout, killed } = cause as { stdout?: string; killed?: boolean };
        const ending = killed ? `did not end in ${COMMAND_TIMEOUT_MS / 1_000} s` : 'failed';
        throw new Error(`${command.join(' ')} ${ending}:\n${stdout}`, { cause });
      }
    },
    async [Symbol.asyncDispose]() {
      await execute('chmod', ['-R', 'u+w', home]);
      await rm(home, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
