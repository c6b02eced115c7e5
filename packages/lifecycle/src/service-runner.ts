import { flushCompileCache } from 'node:module';
import { inspect } from 'node:util';
import { bypassProxyForLoopback, ConfigError, type EnvSchema, type EnvSource } from './config/index.ts';
import { onUncaught, stopSignals } from './process-events.ts';
import { Service, type ServiceSpec } from './service.ts';
import { type Log } from './telemetry/index.ts';

export interface EndedRun {
  readonly exitCode: number;
  /** False when the service was stopped during its start, which may then still be going on. */
  readonly hasStarted: boolean;
  readonly log: Log;
}

/** Owns the signals of a process that runs one service at a time. Create it once, after all modules are loaded. */
export class ServiceRunner {
  readonly #stop = stopSignals();
  #log: Log | undefined;

  constructor() {
    // With NODE_COMPILE_CACHE set, processes that start later reuse the compiled code.
    flushCompileCache();
    bypassProxyForLoopback();
    onUncaught((cause) => this.#crash('uncaught error', cause));
  }

  /** Resolves when the process is told to stop. */
  get signalled(): Promise<unknown> {
    return this.#stop.received;
  }

  /** Runs the service until a signal arrives or `until` resolves, and then closes its resources. Invalid settings end the process. */
  async run<Schema extends EnvSchema>(
    spec: ServiceSpec<Schema>,
    env: EnvSource,
    until: Promise<unknown> = this.signalled,
  ): Promise<EndedRun> {
    const service = openOrExit(spec, env);
    const { log } = service;
    this.#log = log;
    const crash = (message: string, cause: unknown): never => this.#crash(message, cause);
    const tracing = await service.startTracing(spec.service);
    const ending = Promise.race([this.signalled, until]);
    let exitCode = 0;
    let hasStarted = false;
    try {
      const started = service.start({ tracing, crash }).then(() => true);
      hasStarted = await Promise.race([started, ending.then(() => false)]);
      await ending;
    } catch (cause) {
      exitCode = 1;
      this.#stop.begin();
      // Some configuration errors appear only now, such as a used port. Print them like the others.
      if (cause instanceof ConfigError) process.stderr.write(`${spec.service}: ${cause.message}\n`);
      else log.fatal({ err: cause }, 'service failed to start');
    }
    exitCode = Math.max(exitCode, await service.stop());
    await tracing.shutdown();
    log.info({ exit_code: exitCode }, 'service stopped');
    return { exitCode, hasStarted, log };
  }

  #crash(message: string, cause: unknown): never {
    if (this.#log === undefined) process.stderr.write(`${message}: ${inspect(cause)}\n`);
    else this.#log.fatal({ err: cause }, message);
    process.exit(1);
  }
}

function openOrExit<Schema extends EnvSchema>(spec: ServiceSpec<Schema>, env: EnvSource): Service<Schema> {
  try {
    return new Service(spec, { env, args: process.argv.slice(2) });
  } catch (cause) {
    if (!(cause instanceof ConfigError)) throw cause;
    process.stderr.write(`${spec.service}: ${cause.message}\n`);
    process.exit(1);
  }
}
