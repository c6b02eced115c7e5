/**
 * One supervisor starts all processes of a run. It starts programs directly, never through a shell or a package runner,
 * so that signals reach them.
 */
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { commandLine } from '../messages/command-line.ts';
import { withFileLock } from '../files/file-lock.ts';
import { stopAgentsWhenOrphaned } from './stop-when-orphaned.ts';
import { printOnStderr, type PrintLine } from '../messages/progress.ts';
import { BoundedLog } from './bounded-log.ts';
import { stopOrphanedAgents } from './orphaned-agents.ts';
import { type RestartPolicy } from './restart-policy.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { stopOrphanedProcesses, ownIdentity, runningSupervisor } from './run-state.ts';
import { SupervisedProcess, type ProcessSpec } from './supervised-process.ts';

const graceMsDefault = 10_000;

export interface SupervisorOptions {
  /** The file that lists the running processes. The next start reads it. */
  readonly stateFile: string;
  readonly logDirectory: string;
  /** The folder where the orchestrator writes a file per agent. The agents are stopped with the run. */
  readonly agentsDirectory?: string;
  readonly print?: PrintLine;
  readonly graceMs?: number;
  readonly policy?: RestartPolicy;
}

export class AlreadyRunning extends Error {
  override readonly name = 'AlreadyRunning';
}

/** Stops the processes that a killed supervisor left, and then writes the state file. */
export async function superviseProcesses(options: SupervisorOptions): Promise<Supervisor> {
  const { stateFile, agentsDirectory, print = printOnStderr } = options;
  await mkdir(dirname(stateFile), { recursive: true, mode: 0o711 });
  const supervisor = new Supervisor({ ...options, print });
  // Only one of two simultaneous starts may succeed.
  const ended = await withFileLock(`${stateFile}.lock`, async () => {
    const other = await runningSupervisor(stateFile);
    if (other !== undefined)
      throw new AlreadyRunning(
        `A run is at work here already (pid ${other.pid}). ${commandLine('ps')} shows it, and ${commandLine('down')} ends it.`,
      );
    const names = await stopOrphanedProcesses(stateFile);
    await supervisor.writeState();
    return names;
  });
  const agents = agentsDirectory === undefined ? 0 : await stopOrphanedAgents(agentsDirectory);
  const what = [...ended, ...(agents === 0 ? [] : [`${agents} agents`])];
  if (what.length > 0)
    print(`  ! an earlier run was killed; stopped its remaining processes: ${what.join(', ')}`);
  if (agentsDirectory !== undefined) stopAgentsWhenOrphaned(agentsDirectory);
  return supervisor;
}

export class Supervisor implements AsyncDisposable {
  readonly #options: SupervisorOptions & { readonly print: PrintLine };
  /** In the order of their start. Processes of one stage start and stop together. */
  readonly #stages: SupervisedProcess[][] = [];
  /** Called when a restarted process is ready. Its addresses can be different now. */
  onRecovery: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();
  #stopped: Promise<void> | undefined;

  constructor(options: SupervisorOptions & { readonly print: PrintLine }) {
    this.#options = options;
  }

  get processes(): readonly SupervisedProcess[] {
    return this.#stages.flat();
  }

  /** Starts programs together. Resolves when all are ready. Rejects when one fails. */
  async start(...specs: readonly ProcessSpec[]): Promise<void> {
    const { print, logDirectory, policy } = this.#options;
    if (this.#stopped !== undefined) throw new Error('The run is being stopped');
    for (const name of specs.flatMap(({ services = [] }) => services))
      new BoundedLog(join(logDirectory, `${name}.log`)).close();
    const stage = specs.map(
      (spec) =>
        new SupervisedProcess(spec, new BoundedLog(join(logDirectory, `${spec.name}.log`)), {
          print,
          changed: () => this.writeState(),
          recovered: () => this.onRecovery?.(),
          ...(policy === undefined ? {} : { policy }),
        }),
    );
    this.#stages.push(stage);
    await Promise.all(stage.map((each) => each.start()));
  }

  /** Stops all processes in reverse order of their start. */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  /** Kills all processes now. */
  kill(): void {
    for (const each of this.processes) each.kill();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Writes the newest state. Waits for the previous write first. */
  writeState(): Promise<void> {
    const write = async (): Promise<void> => {
      const processes = this.processes.flatMap(({ identity, spec }) =>
        identity === undefined ? [] : [{ ...identity, name: spec.name, services: spec.services }],
      );
      const state = { supervisor: await ownIdentity(), processes };
      await writePrivateFile(this.#options.stateFile, `${JSON.stringify(state, undefined, 2)}\n`);
    };
    this.#writing = this.#writing.then(write, write);
    return this.#writing;
  }

  async #stop(): Promise<void> {
    const { graceMs = graceMsDefault, agentsDirectory, stateFile } = this.#options;
    for (const stage of this.#stages.toReversed()) {
      await Promise.all(stage.map((each) => each.stop(each.spec.graceMs ?? graceMs)));
      const startsAgents = stage.some(({ spec }) => spec.startsAgents === true);
      if (agentsDirectory !== undefined && startsAgents) await stopOrphanedAgents(agentsDirectory);
    }
    await this.#writing.catch(() => {});
    await rm(stateFile, { force: true });
  }
}
