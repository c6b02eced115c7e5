import { once } from 'node:events';
import { readdir, watch } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import {
  type ContainerAgent,
  type ContainerSandbox,
  type ContainerStart,
} from '@whoosh/lifecycle/supervise-agent';
import { type AgentRuntime, type AgentSpec } from '../agent-runtime.ts';
import { type ContainerCounts, containerService } from '../domain/containers.ts';
import { type Observed } from '../domain/observed.ts';
import { REASON_LINES, reasonInLog } from '../domain/reason-in-log.ts';
import { containerCommand, containerEnvironment, REPOSITORY_IMAGE } from '../swarm/agent-service.ts';

const READ_TIMEOUT_MS = 2_000;
/** The health report is due after 1.5 s. A later one would make the orchestrator count as failed because of one slow container. */
const STATE_WAIT_MS = 500;
/** A supervisor kills its agent after 6 s. */
const CHANGE_TIMEOUT_MS = 20_000;
const NOT_RUNNING = new Set(['ENOENT', 'ECONNREFUSED', 'ECONNRESET', 'EPIPE']);

/** Null stands for a container that waits. */
type Containers = ReadonlyMap<string, ContainerAgent | null>;

/**
 * Gives each agent to one of the containers that Docker Compose keeps waiting, so it needs no access to Docker. Each container has a
 * supervisor, which listens at a socket in one shared folder. The supervisors are the only record of the agents.
 */
export class ComposeRuntime implements AgentRuntime {
  /** Released clients know no further kind. */
  readonly kind = 'process';
  readonly startingPollMs = 250;
  readonly #folder: string;
  readonly #environment: Readonly<Record<string, string>>;
  #containers: Containers = new Map();
  #sandbox: ContainerSandbox | undefined;
  #sandboxAnswer: Promise<void> | undefined;

  /** @param environment the variables of all agents */
  constructor(folder: string, environment: Readonly<Record<string, string>>) {
    [this.#folder, this.#environment] = [folder, environment];
  }

  get containers(): ContainerCounts {
    return { agent: this.#namesIn('agent').length, install: this.#namesIn('install').length };
  }

  /** Undefined until a supervisor has tried it. */
  get sandbox(): ContainerSandbox | undefined {
    return this.#sandbox;
  }

  async unavailable(): Promise<string | undefined> {
    const read = this.#read();
    if (this.#containers.size === 0) await read;
    await Promise.race([
      read.then(() => this.#sandboxAnswer),
      wait(STATE_WAIT_MS, undefined, { ref: false }),
    ]);
    const [missing] = Object.entries(this.containers).find(([, count]) => count === 0) ?? [];
    return missing && `no container of the service ${missing} runs`;
  }

  async deploy(spec: AgentSpec): Promise<void> {
    const start: ContainerStart = {
      deployment_id: spec.deploymentId,
      generation: spec.generation,
      program: containerCommand(spec),
      environment: {
        ...containerEnvironment(spec, { environment: this.#environment, mountsDockerSocket: false }),
        WHOOSH_AGENT_RUNTIME: 'compose',
        WHOOSH_WORK_DIR: REPOSITORY_IMAGE.work,
      },
      secrets: { agent_token: spec.joinToken, ...(spec.key && { agent_key: spec.key.privateKey }) },
    };
    const containers = await this.#read();
    for (const name of this.#namesIn(containerService(spec)))
      if (containers.get(name) === null && (await this.#call<boolean>(name, 'POST /agent', start))) return;
    throw Object.assign(new Error('no container is free for its agent'), { isTemporary: true });
  }

  async list(): Promise<Observed[]> {
    const containers = [...(await this.#read())];
    return await Promise.all(
      containers.flatMap(([name, agent]) => (agent ? [this.#observe(name, agent)] : [])),
    );
  }

  async inspect(ref: string): Promise<Observed | undefined> {
    return (await this.list()).find((agent) => agent.ref === ref);
  }

  async remove(ref: string): Promise<void> {
    const [name = '', agent] = ref.split('/');
    await this.#call(name, `DELETE /agent/${agent}`);
  }

  async logs(ref: string, linesMax: number): Promise<string[]> {
    const [name = '', agent] = ref.split('/');
    const log = await this.#call<string | null>(name, `GET /agent/${agent}`).catch(() => undefined);
    return (log ?? '').split('\n').filter(Boolean).slice(-linesMax);
  }

  /** A new socket means a free container. */
  async watch(onChange: () => void, signal: AbortSignal): Promise<void> {
    try {
      for await (const _event of watch(this.#folder, { signal })) onChange();
    } catch (cause) {
      if (!signal.aborted) throw cause;
    }
  }

  async #observe(name: string, agent: ContainerAgent): Promise<Observed> {
    const { deployment_id: deploymentId, generation, ended } = agent;
    const ref = `${name}/${deploymentId}.${generation}`;
    if (ended === undefined) return { ref, deploymentId, generation, state: 'running' };
    const why = reasonInLog(await this.logs(ref, REASON_LINES));
    return { ref, deploymentId, generation, state: 'ended', reason: why ? `${ended}: ${why}` : ended };
  }

  #namesIn(service: keyof ContainerCounts): string[] {
    return [...this.#containers.keys()].filter((name) => name.startsWith(`${service}-`));
  }

  async #read(): Promise<Containers> {
    const readOne = async (name: string) => {
      // An agent at its memory limit slows its supervisor. It keeps its last state, and does not stop the other tasks.
      const agent = await this.#call<ContainerAgent | null>(name, 'GET /agent').catch(
        () => this.#containers.get(name) ?? undefined,
      );
      return agent === undefined ? [] : [[name, agent] as const];
    };
    this.#containers = new Map((await Promise.all((await readdir(this.#folder)).map(readOne))).flat());
    const [first] = this.#containers.keys();
    if (first !== undefined) this.#sandboxAnswer ??= this.#askForSandbox(first);
    return this.#containers;
  }

  /** The supervisor starts a program for this, which can take seconds. After a failure, the next reading asks again. */
  async #askForSandbox(name: string): Promise<void> {
    this.#sandbox = await this.#call<object>(name, 'GET /landlock').catch(() => undefined);
    if (this.#sandbox === undefined) this.#sandboxAnswer = undefined;
  }

  /** Returns undefined when the container does not run. */
  async #call<Answer>(name: string, route: string, body?: object): Promise<Answer | undefined> {
    const [method, path] = route.split(' ');
    const signal = AbortSignal.timeout(route.startsWith('GET /agent') ? READ_TIMEOUT_MS : CHANGE_TIMEOUT_MS);
    const sent = request({ socketPath: join(this.#folder, name), method, path, signal, agent: false });
    sent.on('error', () => undefined).end(body && JSON.stringify(body));
    try {
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      const answer = await text(response);
      if (response.statusCode !== 200) throw new Error(answer);
      return JSON.parse(answer) as Answer;
    } catch (cause) {
      if (NOT_RUNNING.has((cause as NodeJS.ErrnoException).code ?? '')) return undefined;
      throw cause;
    }
  }
}
