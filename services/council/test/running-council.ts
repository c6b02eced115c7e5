/** Starts council services with their own NATS server and database. The test takes the place of the other services. */
import { parseNetwork } from '@whoosh/lifecycle/allowed-addresses';
import { randomUUID } from 'node:crypto';
import { type BeatListener, listenToBeats } from '@whoosh/backbeat-sdk';
import {
  PULSE_OWNER,
  readTrustedKeys,
  type SignaturePolicy,
  type Signer,
  trustedKeyLine,
} from '@whoosh/beat-signatures';
import { ManualClock, TestPulse } from '@whoosh/backbeat-sdk/testing';
import { Secret } from '@whoosh/lifecycle/config';
import {
  type agents,
  councils,
  type deployments,
  type Principal,
  type RequestOf,
  tasks,
} from '@whoosh/contracts';
import { agentView, deploymentView, taskWithBody } from '@whoosh/contracts/testing';
import { newId } from '@whoosh/lifecycle';
import {
  connectTestBus,
  FakeServices,
  openTestEnvironment,
  openTestDatabase,
  type TestEnvironment,
} from '@whoosh/outbox/testing';
import { newRegistry, type Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, until } from '@whoosh/testkit';
import { type CouncilSettings } from '../src/config.ts';
import { startCouncil } from '../src/council.ts';
import { localGrid } from '../src/domain/local-grid.ts';
import { readRoles } from '../src/roles.ts';

export const CLUSTER = 'test';
export const CORE = ['product-manager', 'eng-lead', 'qa-lead'] as const;

export interface RunningOptions {
  readonly instances?: number;
  /** `bar()` sends the beats of one bar. Without a pulse, rounds follow the local grid. */
  readonly pulse?: boolean;
  /** Signs the beats. The services then accept no others. */
  readonly pulseSigner?: Signer;
  readonly localTempoBpm?: number;
  readonly settings?: Partial<CouncilSettings>;
  /** False: gateway and orchestrator do not respond until {@link RunningCouncil.respondToPings}. */
  readonly canAgentsRegister?: boolean;
}

const SETTINGS: Omit<CouncilSettings, 'localGrid'> = {
  seatDeadlineMs: 60_000,
  seatDeadlineBeats: 0,
  // Offers seats to all agents at once. Tests of reservations change it.
  seatReservationMs: 0,
  // Each phase ends at the next bar. Tests of answers change it.
  phaseMsMax: 0,
  deadlineCheckMs: 20,
  agentNetworks: [parseNetwork('127.0.0.0/8')],
};
/** So slow that no bar ends during a test. Tests of bars change it. */
const LOCAL_TEMPO_BPM = 1;
const BAR_LENGTH = 4;
export const TEMPO_BPM = 120;
export const BEAT_MS = 60_000 / TEMPO_BPM;

export class RunningCouncil extends FakeServices<councils.CouncilView> {
  readonly pulse: TestPulse;
  readonly registries: Registry[] = [];
  /** The clock of the services' beat listeners. It advances with the beats that the test sends. */
  readonly clock = new ManualClock();
  readonly listeners: BeatListener[] = [];
  readonly opportunities: unknown[] = [];
  readonly #options: RunningOptions;

  private constructor(surroundings: TestEnvironment, options: RunningOptions) {
    super(surroundings, { noun: 'council', list: councils.listCouncils });
    this.#options = options;
    this.pulse = this.resources.use(
      new TestPulse({
        connection: this.bus.connection,
        clusterId: CLUSTER,
        tempoBpm: TEMPO_BPM,
        barLength: BAR_LENGTH,
        firstIndex: 100,
        ...(options.pulseSigner && { signer: options.pulseSigner }),
      }),
    );
    this.bus.connection.subscribe('whoosh.v1.agents.opportunity.*', {
      callback: (_, message) => void this.opportunities.push(message.json()),
    });
  }

  /** With `databaseUrl`, two environments with their own NATS servers share one database. */
  static async start(options: RunningOptions = {}, databaseUrl?: string): Promise<RunningCouncil> {
    const streams = ['WHOOSH_EVENTS', 'WHOOSH_AGENTS', 'BACKBEAT_BEATS'] as const;
    const running = new RunningCouncil(
      await openTestEnvironment({ service: 'monitor', streams, databaseUrl }),
      options,
    );
    if (options.canAgentsRegister ?? true) running.respondToPings();
    await running.bus.flush();
    if (options.pulse) running.pulse.beat();
    for (let at = 0; at < (options.instances ?? 1); at += 1) {
      running.resources.use(await running.startService());
    }
    return running;
  }

  /** Agents can register: the council sees that gateway and orchestrator respond. */
  respondToPings(): void {
    for (const service of ['gateway', 'orchestrator']) {
      this.bus.connection.subscribe(`$SRV.PING.${service}`, {
        callback: (_, message) => void message.respond('{}'),
      });
    }
  }

  /** Sends beats until the next bar has begun. Each beat waits until all services received the one before. */
  async bar(): Promise<number> {
    for (;;) {
      this.clock.advance(BEAT_MS);
      const { beat_index: index, downbeat } = this.pulse.beat();
      await until(() => this.listeners.every((listener) => (listener.currentBeat()?.index ?? -1) >= index), {
        describe: `beat ${index} to arrive`,
      });
      if (downbeat) return index;
    }
  }

  /** Sends one bar, and waits until the council has applied its downbeat. */
  async nextPhase(taskId: string): Promise<councils.CouncilView> {
    const beat = await this.bar();
    return await this.until(
      taskId,
      ({ round, status }) => status !== 'active' || round?.phase_opened_at_beat === beat,
    );
  }

  /** Starts one more replica with its own connections. */
  async startService(settings: Partial<CouncilSettings> = {}): Promise<AsyncDisposable> {
    await using resources = new AsyncDisposableStack();
    const registry = newRegistry('council');
    this.registries.push(registry);
    const db = openTestDatabase(this.databaseUrl);
    resources.defer(() => db.destroy());
    const bus = resources.use(await connectTestBus(this.natsUrl, 'council', { registry }));
    const listener = this.#options.pulse
      ? resources.use(
          await listenToBeats({ bus, clusterId: CLUSTER, clock: this.clock, signatures: this.#trust() }),
        )
      : undefined;
    if (listener !== undefined) this.listeners.push(listener);
    const service = await startCouncil({
      bus,
      db,
      databaseUrl: new Secret(this.databaseUrl),
      listener,
      roles: readRoles([]),
      settings: {
        ...SETTINGS,
        localGrid: localGrid(this.#options.localTempoBpm ?? LOCAL_TEMPO_BPM, BAR_LENGTH),
        ...this.#options.settings,
        ...settings,
      },
      instance: randomUUID(),
      log: quietLog(),
      registry,
    });
    resources.use(service);
    return resources.move();
  }

  /** Stores a Design Brief as monitor does, without its event. */
  async brief(more: Partial<tasks.TaskWithBody> = {}): Promise<tasks.TaskWithBody> {
    return await this.storeTask(
      taskWithBody({
        id: newId(),
        repository: 'acme/shop',
        number: 7,
        title: 'Design Brief: shop',
        body: 'A parser for CSV files, as a library.',
        labels: ['chorus-entrypoint'],
        kind: 'brief',
        ...more,
      }),
    );
  }

  /** Publishes that the task was opened, and waits for its council. */
  async formed(task: tasks.TaskWithBody): Promise<councils.CouncilView> {
    await this.publishTaskEvent(tasks.taskOpened, task);
    return await this.until(task.id, () => true);
  }

  async agent(agentId: string): Promise<void> {
    await this.storeAgent(agentOf(agentId));
  }

  async claim(
    councilId: string,
    role: string,
    agentId: string,
    principal: Partial<Principal> = {},
  ): Promise<councils.CouncilView> {
    return await this.bus.call(
      councils.claimRole,
      { council_id: councilId, role, agent_id: agentId, capabilities: [role] },
      { principal: { ...agentPrincipal(agentId), ...principal } },
    );
  }

  /** Lets one agent per core seat claim it. The agents have the names of their roles. */
  async activate(council: councils.CouncilView): Promise<councils.CouncilView> {
    await this.offered(council.id);
    let view = council;
    for (const role of CORE) {
      await this.agent(role);
      view = await this.claim(council.id, role, role);
    }
    return view;
  }

  /** Waits until the seats are offered to all agents. */
  async offered(councilId: string): Promise<void> {
    await until(() => this.eventNames(councilId).includes('role_offered'), { describe: 'the offer' });
  }

  async add(
    councilId: string,
    kind: RequestOf<typeof councils.addArtifact>['kind'],
    agentId: string,
    content: string,
  ): Promise<councils.ArtifactView> {
    return await this.bus.call(
      councils.addArtifact,
      { council_id: councilId, kind, media_type: 'text/markdown', content },
      { principal: agentPrincipal(agentId) },
    );
  }

  /** The holders of the core seats answer the present phase. The agents have the names of their roles. */
  async answer({ id, round }: councils.CouncilView, agents: readonly string[] = CORE): Promise<void> {
    if (round === null || round.phase === 'vote') throw new Error('the phase has no answers');
    const request = { council_id: id, round: round.number, phase: round.phase, text: 'No objection.' };
    for (const agentId of agents) {
      await this.bus.call(councils.answer, request, { principal: agentPrincipal(agentId) });
    }
  }

  async vote(artifact: councils.ArtifactView, agentId: string, vote: 'yes' | 'no', reason?: string) {
    return await this.bus.call(
      councils.castVote,
      { council_id: artifact.council_id, artifact_id: artifact.id, vote, ...(reason && { reason }) },
      { principal: agentPrincipal(agentId) },
    );
  }

  #trust(): SignaturePolicy | undefined {
    const { pulseSigner: signer } = this.#options;
    return signer && { keys: readTrustedKeys(trustedKeyLine(signer, PULSE_OWNER)), required: true };
  }
}

export function agentPrincipal(agentId: string): Principal {
  return { kind: 'agent', id: agentId, role: 'agent' };
}
export const ADMIN: Principal = { kind: 'user', id: 'root', role: 'admin' };

export function agentOf(agentId: string, more: Partial<agents.AgentView> = {}): agents.AgentView {
  return agentView({ id: newId(), agent_id: agentId, ...more });
}

/** The deployment of an agent for a seat, as the orchestrator publishes it. */
export function deploymentOf(council: councils.CouncilView, role: string): deployments.DeploymentView {
  const { id: owner_id, task_id, project_name: project } = council;
  return deploymentView({ id: newId(), owner_kind: 'council', owner_id, task_id, project, role });
}
