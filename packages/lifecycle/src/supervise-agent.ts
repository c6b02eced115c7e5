/** Runs the one agent of a container in Docker Compose. It imports only modules of Node, so a waiting container needs little memory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { type Writable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { LANDLOCK_ABI } from './container-host.ts';

/** What the orchestrator sends to the supervisor of a waiting container in Docker Compose. */
export interface ContainerStart {
  readonly deployment_id: string;
  readonly generation: number;
  readonly program: 'agent-host' | 'agent-sim';
  readonly environment: Readonly<Record<string, string>>;
  /** By the name of their file in `/run/secrets`. */
  readonly secrets: Readonly<Record<string, string>>;
}

/** The agent of such a container. */
export interface ContainerAgent extends Pick<ContainerStart, 'deployment_id' | 'generation'> {
  /** How its process has ended. */
  readonly ended?: string;
}

/** What the sandboxes of such a container can use. The supervisor of an earlier release sends only `problem`. */
export interface ContainerSandbox {
  /** Why it can start none. */
  readonly problem?: string | undefined;
  readonly abi?: number;
  readonly has_users?: boolean;
}

const LOG_CHARACTERS_MAX = 64 * 1024;
const START_BYTES_MAX = 1024 * 1024;
/** An agent ends its child processes within 3 s. */
const STOP_GRACE_MS = 6_000;

export interface SupervisorOptions {
  /** A program that can open its folder controls this container. */
  readonly socket: string;
  readonly secretsFolder: string;
  /** Gets the name of the program as its argument. */
  readonly launcher: string;
  readonly environment: NodeJS.ProcessEnv;
  readonly user?: { readonly uid: number; readonly gid: number };
  /** With it, an agent host keeps the user of this process, and runs its sandboxes as other users. */
  readonly nodeCache?: string | undefined;
  readonly landlockAbi: () => Promise<number>;
  readonly output: Writable;
  readonly signal: AbortSignal;
}

/** Serves the orchestrator until it has removed the one agent, or until the signal aborts. */
export async function superviseAgent(options: SupervisorOptions): Promise<void> {
  const agent = new SupervisedAgent(options);
  const removed = Promise.withResolvers<void>();
  const answer = async (request: IncomingMessage): Promise<unknown> => {
    const { deployment_id: id, generation } = agent.state ?? {};
    // The path names the agent, so a late request does not reach the next one.
    switch (`${request.method} ${request.url}`) {
      case 'GET /agent':
        return agent.state;
      case 'POST /agent':
        if (!(Number(request.headers['content-length']) <= START_BYTES_MAX))
          throw new Error(`its settings have more than ${START_BYTES_MAX} bytes`);
        return agent.start((await json(request)) as ContainerStart);
      case `GET /agent/${id}.${generation}`:
        return agent.log;
      case `DELETE /agent/${id}.${generation}`:
        await agent.stop();
        return removed.resolve();
      case 'GET /landlock': {
        const [abi, hasUsers] = [await options.landlockAbi(), options.nodeCache !== undefined];
        const problem = hasUsers || abi >= LANDLOCK_ABI.signals ? undefined : 'Landlock is too old.';
        return { problem, abi, has_users: hasUsers } satisfies ContainerSandbox;
      }
      default:
        return undefined;
    }
  };
  await using server = createServer((request, response) => {
    answer(request).then(
      (value) => response.end(JSON.stringify(value ?? null)),
      (cause: unknown) => response.writeHead(500).end((cause as Error).message),
    );
  });
  rmSync(options.socket, { force: true });
  server.listen({ path: options.socket, writableAll: true });
  await Promise.race([removed.promise, once(options.signal, 'abort')]);
  await agent.stop();
}

class SupervisedAgent {
  state: ContainerAgent | undefined;
  log = '';
  readonly #options: SupervisorOptions;
  readonly #ended = Promise.withResolvers<void>();
  #child: ChildProcess | undefined;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Returns false when the container has had an agent already. */
  start({ program, environment, secrets, ...identity }: ContainerStart): boolean {
    if (this.state !== undefined) return false;
    this.state = identity;
    const { secretsFolder, launcher, user, nodeCache, output } = this.#options;
    const hasUsers =
      nodeCache !== undefined && program === 'agent-host' && environment['WHOOSH_DOCKER_SANDBOX'] !== 'off';
    const end = (ended: string) => {
      this.state = { ...identity, ended };
      this.#ended.resolve();
    };
    for (const [name, value] of Object.entries(secrets))
      writeFileSync(join(secretsFolder, name), value, { mode: hasUsers ? 0o400 : 0o444, flag: 'wx' });
    const child = spawn(launcher, [program], {
      ...(!hasUsers && user),
      env: {
        ...this.#options.environment,
        ...environment,
        WHOOSH_NODE_CACHE_DIR: hasUsers ? nodeCache : undefined,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child
      .on('error', (cause) => end(`its agent could not be started: ${cause.message}`))
      .on('exit', (code, signal) => end(describeExit(code, signal)));
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').pipe(output, { end: false });
      stream.on('data', (text: string) => (this.log = (this.log + text).slice(-LOG_CHARACTERS_MAX)));
    }
    return true;
  }

  async stop(): Promise<void> {
    if (this.#child === undefined) return;
    this.#child.kill('SIGTERM');
    using _limit = setTimeout(() => this.#child?.kill('SIGKILL'), STOP_GRACE_MS);
    await this.#ended.promise;
  }
}

function describeExit(code: number | null, signal: NodeJS.Signals | null): string {
  if (signal === 'SIGKILL') return 'its agent was killed, perhaps at the limit WHOOSH_AGENT_MEMORY_MAX_MIB';
  return `its agent ended with ${signal ?? `code ${code}`}`;
}
