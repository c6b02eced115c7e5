import { setTimeout as wait } from 'node:timers/promises';
import { until } from '@whoosh/testkit';
import { type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { unaccountedAgents, type DeploymentRow } from './agent-rules.ts';
import { type DatabasePair } from './database-pair.ts';
import { type FakeClock } from './fake-clock.ts';
import { type Fault, NATS_SERVERS } from './fault-plan.ts';
import { fillDisk } from './fill-disk.ts';
import { findAgents } from './find-agents.ts';
import { forgetConnections } from './forget-connections.ts';
import { processTree, signalAll } from './process-tree.ts';
import { ACCOUNTED_WITHIN_MS, READY_WITHIN_MS, type Recovery } from './suite-rules.ts';

const SLOW_MS = 100;
/** How much longer than allowed the run waits, to report what was late. */
const PATIENCE = 4;
const LOOK_EVERY_MS = 250;
const CLOCK_JUMP_S = 60;
/** Each is answered by another service from the database. */
const QUESTIONS = ['tasks', 'councils', 'teams', 'deployments'];

export interface SuiteUnderTest {
  readonly whoosh: RunningWhoosh;
  readonly database: DatabasePair;
  /** The disk of this NATS server, if it has one of its own. */
  readonly natsDisk: { readonly directory: string; readonly server: string } | undefined;
  readonly clock: FakeClock | undefined;
}

/** Applies the planned faults to the running suite, and measures the recovery from each. */
export class SuiteFaults {
  readonly #whoosh: RunningWhoosh;
  readonly #database: DatabasePair;
  readonly #natsDisk: SuiteUnderTest['natsDisk'];
  readonly #clock: FakeClock | undefined;
  /** The process that the last fault ends. It can still answer for a moment, and only its successor counts as ready. */
  #endedPid: number | undefined;

  constructor({ whoosh, database, natsDisk, clock }: SuiteUnderTest) {
    this.#whoosh = whoosh;
    this.#database = database;
    this.#natsDisk = natsDisk;
    this.#clock = clock;
  }

  async commit(fault: Fault): Promise<Recovery> {
    this.#endedPid = undefined;
    await this.#apply(fault);
    const endedMs = performance.now();
    const within = async (limitMs: number, missing: () => Promise<readonly string[]>) => {
      let last: readonly string[] = [];
      const isOver = async () => {
        const now = await missing();
        if (now.length > 0) last = now;
        return now.length === 0;
      };
      const options = { timeoutMs: limitMs * PATIENCE, everyMs: LOOK_EVERY_MS };
      await until(isOver, options).catch(() => undefined);
      return { ms: performance.now() - endedMs, missing: last };
    };
    const ready = await within(READY_WITHIN_MS, () => this.notReady());
    const accounted = await within(ACCOUNTED_WITHIN_MS, () => this.unaccounted());
    // The next failover needs a standby with all data.
    await this.#database.whole();
    return {
      fault: describe(fault),
      readyMs: ready.ms,
      accountedMs: accounted.ms,
      missing: [...ready.missing, ...accounted.missing].join('; '),
    };
  }

  /** The processes that do not run or are not ready, each with its reason. */
  async notReady(): Promise<readonly string[]> {
    const answers = await Promise.all(
      this.#whoosh.run.supervisor.processes.map(async ({ spec, identity }) => {
        if (identity === undefined) return `${spec.name} does not run`;
        if (identity.pid === this.#endedPid) return `${spec.name} has not ended`;
        const answer = (await spec.ready?.(identity.pid).catch(String)) ?? true;
        return answer === true ? [] : `${spec.name}: ${answer}`;
      }),
    );
    if (answers.flat().length > 0) return answers.flat();
    // A service can be ready and not yet know that its connections are lost.
    const replies = await Promise.all(
      QUESTIONS.map(async (noun) => {
        const { status } = await this.#whoosh.rest.send('GET', `/api/v1/${noun}?limit=1`);
        return status === 200 ? [] : `GET /api/v1/${noun} returns ${status}`;
      }),
    );
    return replies.flat();
  }

  async unaccounted(): Promise<readonly string[]> {
    const processes = findAgents(this.#whoosh.directory);
    const rows = await this.#database.read<DeploymentRow>('select id, generation, status from deployments');
    return unaccountedAgents(rows, processes);
  }

  async #apply({ kind, victim, lengthMs }: Fault): Promise<void> {
    if (victim === 'postgres') {
      if (kind === 'suspend') await this.#database.suspend(lengthMs);
      else await this.#database.restart(kind === 'kill' ? 'SIGKILL' : 'SIGINT', lengthMs);
      return;
    }
    switch (kind) {
      case 'kill':
        return this.#end(victim ?? '', 'SIGKILL');
      case 'restart':
        return this.#end(victim ?? '', 'SIGTERM');
      case 'suspend':
        return await this.#suspend([victim ?? ''], lengthMs);
      case 'nats_outage':
        return await this.#suspend(NATS_SERVERS, lengthMs);
      case 'database_outage':
        return await this.#database.restart('SIGKILL', lengthMs);
      case 'fail_over':
        return await this.#database.failOver();
      case 'slow_database':
        this.#database.proxy.delay(SLOW_MS);
        await wait(lengthMs);
        return this.#database.proxy.delay(0);
      case 'forgotten_database_connections':
        return this.#database.proxy.forgetConnections();
      case 'forgotten_nats_connections': {
        const servers = this.#whoosh.run.file().nats.split(',');
        return await forgetConnections(servers.map((server) => Number(new URL(server).port)));
      }
      case 'full_database_disk':
        return await this.#database.fillDisk(lengthMs);
      case 'sleep':
        return await this.#sleep(lengthMs);
      case 'full_nats_disk':
        return await this.#fillNatsDisk(lengthMs);
      case 'clock_jump':
        // Forwards or backwards, and then back to the real time.
        this.#clock?.set(lengthMs % 2 === 0 ? CLOCK_JUMP_S : -CLOCK_JUMP_S);
        await wait(lengthMs);
        return this.#clock?.set(0);
    }
  }

  #end(name: string, signal: NodeJS.Signals): void {
    this.#endedPid = this.#pidOf(name);
    this.#whoosh.signal(name, signal);
  }

  #pidOf(name: string): number | undefined {
    return this.#whoosh.run.supervisor.processes.find(({ spec }) => spec.name === name)?.identity?.pid;
  }

  async #suspend(names: readonly string[], lengthMs: number): Promise<void> {
    for (const name of names) this.#whoosh.signal(name, 'SIGSTOP');
    await wait(lengthMs);
    for (const name of names) this.#whoosh.signal(name, 'SIGCONT');
  }

  /** A server switches JetStream off when its disk is full, or ends. Its operator makes space, and restarts it if it still runs. */
  async #fillNatsDisk(lengthMs: number): Promise<void> {
    if (this.#natsDisk === undefined) throw new Error('no NATS server has a disk of its own');
    await fillDisk(this.#natsDisk.directory, lengthMs);
    if (this.#pidOf(this.#natsDisk.server) !== undefined) this.#end(this.#natsDisk.server, 'SIGTERM');
  }

  /** Stops every process of the machine for a while, like the lid of a laptop. */
  async #sleep(lengthMs: number): Promise<void> {
    const agents = findAgents(this.#whoosh.directory).map(({ pid }) => processTree(pid));
    const all = new Set([...(await processTree(process.pid)), ...(await Promise.all(agents)).flat()]);
    all.delete(process.pid);
    signalAll([...all], 'SIGSTOP');
    await wait(lengthMs);
    signalAll([...all], 'SIGCONT');
  }
}

export function describe({ kind, victim, lengthMs }: Fault): string {
  return [kind, victim, ...(lengthMs > 0 ? [`for ${lengthMs} ms`] : [])]
    .filter((part) => part !== undefined)
    .join(' ');
}
