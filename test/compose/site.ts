/** A server with a Gitea, on which an operator installs the command. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { dockerCommand, dockerProgram } from '@whoosh/launcher';
import { freePort } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { packProduct } from '@whoosh/devkit/pack';
import { NoEngine } from '../containers/engine.ts';
import { prepareEngine } from '../containers/prepare-engine.ts';
import { Gitea } from '../main-workflow/gitea.ts';

const COMMAND_TIMEOUT_MS = 1_800_000;
const DOCTOR_WAIT = { timeoutMs: 60_000, everyMs: 2_000 };
const execute = promisify(execFile);
export const print = (line: string): void => console.log(`${new Date().toISOString()} ${line}`);

export interface Site {
  readonly project: string;
  readonly url: string;
  readonly gitea: Gitea;
  /** How containers with a way out reach this machine. */
  readonly host: string;
  readonly giteaPort: number;
  /** A web server at all addresses of this machine, which the egress proxy allows. */
  readonly registry: { readonly port: number; readonly paths: ReadonlySet<string> };
  /** Runs a script in the data folder, and returns its output. */
  readonly sh: (script: string) => Promise<string>;
  /** Installs the command from a tarball. By default, it is that of this checkout. */
  readonly install: (tarball?: string) => Promise<void>;
  /** Changes settings for the next start. */
  readonly configure: (settings: Readonly<Record<string, string>>) => Promise<void>;
}

/** @param gitea with the token of WHOOSH */
export async function prepareSite(
  resources: AsyncDisposableStack,
  gitea: { readonly url: string; readonly token: string },
): Promise<Site> {
  const docker = await dockerProgram();
  await Promise.any([execute(docker, ['compose', 'version']), execute('docker-compose', ['version'])]).catch(
    () => {
      throw new NoEngine('Docker Compose is missing. conda-forge has it as docker-compose.');
    },
  );
  const { base } = await prepareEngine(resources, print);
  const hosts = await dockerCommand(docker, [
    'run',
    '--rm',
    '--add-host=own:host-gateway',
    base.node,
    'getent',
    'ahostsv4',
    'own',
  ]);
  const [host = ''] = hosts.split(' ');
  const { path: home } = resources.use(await mkdtempDisposable(join(tmpdir(), 'whoosh-compose-')));
  const data = join(home, 'data');
  await mkdir(data);
  const PATH = [join(home, 'bin'), dirname(docker), process.env['PATH']].join(delimiter);
  const env = { ...process.env, PATH, WHOOSH_HOME: data, XDG_CONFIG_HOME: home };
  const sh = async (script: string) =>
    (await execute('sh', ['-ec', script], { cwd: data, env, timeout: COMMAND_TIMEOUT_MS })).stdout.trim();
  const install = async (tarball?: string) => {
    print('installing the package');
    await sh(
      `npm install --global --no-audit --prefix '${home}' '${tarball ?? (await packProduct(join(home, 'pack')))}'`,
    );
  };
  const { token } = gitea;
  const forwarder = createTcpServer((client) =>
    pipeline(client, connect(Number(new URL(gitea.url).port), '127.0.0.1'), client, () => undefined),
  );
  const giteaPort = await listen(forwarder, host);
  const paths = new Set<string>();
  const registry = createServer(({ url = '' }, response) => {
    paths.add(url);
    response.end();
  });
  const port = await listen(registry, '0.0.0.0');
  const [project, address] = [`whoosh-test-${process.pid}`, `127.0.0.1:${await freePort()}`];
  await writeFile(
    join(data, 'settings.env'),
    `WHOOSH_GITEA_BASE_URL=http://host.docker.internal:${giteaPort}
WHOOSH_GITEA_TOKEN=${token}
WHOOSH_GITEA_ACCEPT_OWN_LABELS=true
WHOOSH_AGENT_COMMAND='sh agent.sh {prompt_file}'
WHOOSH_AGENT_EGRESS=none
WHOOSH_AGENT_EGRESS_ALLOW=host.docker.internal:${port}
WHOOSH_AGENT_EGRESS_NETWORKS=${host}/32
COMPOSE_NAME=${project}
COMPOSE_LISTEN=${address}
COMPOSE_NATS_LISTEN=127.0.0.1:${await freePort()}
NODE_IMAGE=${base.node}
NATS_IMAGE=${base.nats}
POSTGRES_IMAGE=${base.postgres}
DOCKER_BUILD_NETWORK=host
`,
  );
  return {
    project,
    url: `http://${address}`,
    gitea: new Gitea(gitea.url, token),
    host,
    giteaPort,
    registry: { port, paths },
    sh,
    install,
    configure: (settings) =>
      appendFile(
        join(data, 'settings.env'),
        Object.entries(settings)
          .map((pair) => `${pair.join('=')}\n`)
          .join(''),
      ),
  };
}

/** Returns the match in a diagnosis without problems. After a start, the first beat and the test of the sandbox can take some seconds. */
export async function untilHealthy({ sh }: Site, pattern: RegExp): Promise<string> {
  let last = '';
  const diagnose = async () => {
    last = await sh('whoosh doctor 2>&1 && echo healthy || true');
    return last.endsWith('\nhealthy') && pattern.exec(last)?.[0];
  };
  const describe = () => `${pattern}: ${last.split('\n').at(-1)}\n${last}`;
  return await until(diagnose, { ...DOCTOR_WAIT, describe });
}

/** The server ends with this process. */
async function listen(server: Server, host: string): Promise<number> {
  await once(server.listen(0, host).unref(), 'listening');
  return (server.address() as AddressInfo).port;
}
