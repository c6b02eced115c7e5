import { timingSafeEqual } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import { type Agent, type ClaimInput, connect } from '@whoosh/backbeat-sdk';
import { signaturePolicy } from '@whoosh/beat-signatures';
import { clusterName, natsAuth, natsServers } from '@whoosh/lifecycle/config';
import { AGENT_CAPABILITIES_MAX, inboxPrefix } from '@whoosh/contracts';
import { sendJson, type ServiceContext, supervise } from '@whoosh/lifecycle';
import { loginOptions } from '@whoosh/nats-connect';
import { assert } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { agentSigner, type AgentSessionEnv, isPoolAgent } from './agent-env.ts';
import { AgentLease } from './agent-lease.ts';
import { Credentials } from './credentials.ts';
import { agentEndpoint } from './domain/agent-endpoint.ts';
import { LastContact } from './last-contact.ts';
import { Rest, type RestOptions, type TokenSource } from './rest.ts';

const SIGN_OFF_TIMEOUT_MS = 2_000;

/** The registration of one agent process: it holds its lease, renews its token, and signs off when the process stops. */
export class AgentSession {
  readonly agentId: string;
  readonly role: string;
  readonly capabilities: readonly string[];
  readonly rest: Rest;
  readonly #ctx: ServiceContext<AgentSessionEnv>;
  readonly #onResult: RestOptions['onResult'];
  readonly #credentials: Credentials;
  #frameAgeMs: () => number | undefined = () => undefined;

  private constructor(ctx: ServiceContext<AgentSessionEnv>, onResult: RestOptions['onResult']) {
    const { env, log } = ctx;
    const { CHORUS_AGENT_ID: agentId, CHORUS_AGENT_NAME: role } = env;
    const joinToken = env.WHOOSH_AGENT_TOKEN;
    assert(agentId && role && joinToken, 'checked when the environment was read');
    this.#ctx = ctx;
    this.#onResult = onResult;
    this.agentId = agentId;
    this.role = role;
    this.capabilities = capabilitiesOf(env.CHORUS_CAPABILITIES, role);
    this.#credentials = new Credentials({
      profile: {
        agent_id: agentId,
        name: role,
        role,
        capabilities: [...this.capabilities],
        endpoint: agentEndpoint(ctx.admin, networkInterfaces()),
        ...(env.CHORUS_MODEL && { model: env.CHORUS_MODEL }),
        ...(isPoolAgent(env) && { accepts_assignments: true }),
      },
      joinToken: joinToken.reveal(),
      log,
    });
    this.rest = this.restWith({
      token: () => this.#credentials.token,
      renewToken: () => this.#credentials.renew(this.rest),
    });
  }

  /** The REST routes with another token, such as that of an assignment. */
  restWith(source: TokenSource): Rest {
    const { WHOOSH_ENDPOINT: endpoint } = this.#ctx.env;
    assert(endpoint, 'checked when the environment was read');
    return new Rest({ endpoint, ...source, onResult: this.#onResult });
  }

  /** Takes the lease and registers. Waits while the gateway is unavailable. */
  static async start(
    ctx: ServiceContext<AgentSessionEnv>,
    { onResult }: Pick<RestOptions, 'onResult'>,
  ): Promise<AgentSession> {
    const { log, resources } = ctx;
    const contact = resources.use(new LastContact());
    const lease = await takeLease(ctx, contact);
    const session = new AgentSession(ctx, (result) => {
      onResult(result);
      if (result !== 'away') contact.refresh();
    });
    // Checked from the start: an agent that still waits for the gateway may have been replaced.
    const read = () => {
      if (ctx.env.WHOOSH_AGENT_RUN_ID !== undefined) return session.rest.setStatus(session.agentId, 'online');
      return isPoolAgent(ctx.env) ? session.rest.assignment('offered') : session.rest.task(session.taskId);
    };
    const ask = () => read().catch(() => undefined);
    const watch = { contact, lease, log, ask, frameAgeMs: () => session.#frameAgeMs() };
    resources.use(supervise('contact', (signal) => watchContact(watch, signal), { log }));
    await session.#credentials.register(session.rest, ctx.stopping);
    log.info({ agent: session.agentId, role: session.role }, 'registered');
    // Agents do not reach the collector.
    ctx.tracing.sendTo(session.rest.urlOf('/traces'), () => session.token);
    // Closed in reverse order: send the last StatusClaim before the status `offline`. A later claim would set the agent to `online`
    // again.
    resources.defer(() => withinTime(session.#reportOffline(), SIGN_OFF_TIMEOUT_MS, log));
    resources.use(supervise('credentials', (signal) => session.#keepFresh(signal), { log }));
    return session;
  }

  /** The agent of a pool has none. */
  get taskId(): string {
    const { CHORUS_TASK_ID: taskId } = this.#ctx.env;
    assert(taskId, 'only an agent with a task reads it');
    return taskId;
  }

  /** The present token for requests to the gateway. */
  get token(): string {
    return this.#credentials.token;
  }

  /** The token for the coding agent. Only the model relay accepts it. */
  get modelToken(): string | undefined {
    return this.#credentials.modelToken;
  }

  /**
   * Connects to the beat. Waits while NATS is unavailable.
   *
   * @param lastClaim the StatusClaim that the process sends before it stops
   */
  async join(lastClaim: () => Promise<ClaimInput>): Promise<Agent> {
    const { env, log, readiness, resources } = this.#ctx;
    const auth = natsAuth(env);
    const agent = resources.use(
      await connect({
        natsUrl: env.CHORUS_BACKBEAT_NATS_URL ?? natsServers(env),
        clusterId: env.CHORUS_BACKBEAT_CLUSTER_ID ?? clusterName(env),
        agentId: this.agentId,
        log,
        readiness,
        signer: agentSigner(env),
        signatures: signaturePolicy(env),
        natsOptions: auth
          ? loginOptions(auth)
          : // An agent that registered by itself. Asked again for each connection, because the token is renewed.
            {
              authenticator: () => ({ user: this.agentId, pass: this.token }),
              inboxPrefix: inboxPrefix(this.agentId),
            },
      }),
    );
    this.#frameAgeMs = () => agent.health().lastFrameAgeMs;
    resources.defer(() => withinTime(sendLastClaim(agent, lastClaim, log), SIGN_OFF_TIMEOUT_MS, log));
    readiness.check('beat', () => (agent.currentBeat() === undefined ? 'no beat received yet' : true));
    return agent;
  }

  async #keepFresh(signal: AbortSignal): Promise<void> {
    const { log } = this.#ctx;
    try {
      await this.#credentials.keepFresh(this.rest, signal);
    } catch (cause) {
      if (signal.aborted) return;
      log.warn({ err: cause }, 'token not renewed');
      stopSelf(log, 'the orchestrator rejected its token');
    }
  }

  async #reportOffline(): Promise<void> {
    await this.rest
      .setStatus(this.agentId, 'offline')
      .catch((cause: unknown) => this.#ctx.log.info({ err: cause }, 'status offline not sent'));
  }
}

async function takeLease(
  ctx: ServiceContext<AgentSessionEnv>,
  contact: LastContact,
): Promise<AgentLease | undefined> {
  const { WHOOSH_AGENT_RECORD: path, WHOOSH_AGENT_NONCE: nonce, CHORUS_AGENT_ID: agent_id } = ctx.env;
  if (path === undefined || nonce === undefined) return undefined;
  ctx.admin.route('GET', '/agent', (_request, response) => {
    contact.refresh();
    sendJson(response, 200, { agent_id, nonce, pid: process.pid });
  });
  ctx.admin.route('POST', '/stop', (request, response) => {
    if (!isSame(request.headers['whoosh-agent-nonce'], nonce)) {
      sendJson(response, 403, { error: 'The nonce is wrong: this is another agent.' });
      return;
    }
    sendJson(response, 202, { agent_id, stopping: true });
    stopSelf(ctx.log, 'stop requested');
  });
  return await AgentLease.take(path, nonce, ctx.admin.url);
}

function isSame(given: string | string[] | undefined, nonce: string): boolean {
  const [a, b] = [Buffer.from(String(given)), Buffer.from(nonce)];
  return a.length === b.length && timingSafeEqual(a, b);
}

/** The capabilities of the profile, and always the role itself, which a seat requires. */
function capabilitiesOf(list: string | undefined, role: string): string[] {
  const named = (list ?? '').split(',').map((name) => name.trim());
  return [...new Set([role, ...named])].filter((name) => name !== '').slice(0, AGENT_CAPABILITIES_MAX);
}

interface ContactCheck {
  readonly contact: LastContact;
  readonly lease: AgentLease | undefined;
  /** Age of the last beat, which counts as contact too. */
  readonly frameAgeMs: () => number | undefined;
  readonly ask: () => Promise<unknown>;
  readonly log: Log;
}

async function watchContact(
  { contact, lease, frameAgeMs, ask, log }: ContactCheck,
  signal: AbortSignal,
): Promise<void> {
  const isWanted = async () => lease === undefined || (await lease.isHeld());
  stopSelf(log, await contact.lost({ frameAgeMs, isWanted, ask }, signal));
}

/** Stops this process like an operator would. */
export function stopSelf(log: Log, reason: string): void {
  log.info({ reason }, 'agent stops');
  process.kill(process.pid, 'SIGTERM');
}

/** Limits the time that stopping waits for another service or program. */
export async function withinTime(work: Promise<void>, ms: number, log: Log): Promise<void> {
  const { promise: late, resolve } = Promise.withResolvers<'late'>();
  const timer = setTimeout(resolve, ms, 'late' as const);
  if ((await Promise.race([work, late])) === 'late') log.warn('signing off took too long');
  clearTimeout(timer);
}

async function sendLastClaim(agent: Agent, lastClaim: () => Promise<ClaimInput>, log: Log): Promise<void> {
  try {
    await agent.emitStatusClaim(await lastClaim(), { immediately: true });
  } catch (cause) {
    // Before the first beat, no claim is expected.
    if (agent.currentBeat() !== undefined) log.warn({ err: cause }, 'last StatusClaim lost');
  }
  await agent.close();
}
