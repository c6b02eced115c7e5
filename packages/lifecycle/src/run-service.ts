import { flushCompileCache } from 'node:module';
import { bypassProxyForLoopback, ConfigError, type EnvSchema } from './config/index.ts';
import { offerToLoader } from './load-service.ts';
import { onUncaught, stopSignals } from './process-events.ts';
import { Service, type ServiceSpec } from './service.ts';

/** Runs a service from reading its settings to the end of the process. The README describes the steps. */
export async function runService<Schema extends EnvSchema>(spec: ServiceSpec<Schema>): Promise<void> {
  if (offerToLoader(spec as unknown as ServiceSpec<EnvSchema>)) return;
  // All modules are loaded now. With NODE_COMPILE_CACHE set, processes that start later reuse their compiled code.
  flushCompileCache();
  bypassProxyForLoopback();
  const stop = stopSignals();
  const service = openOrExit(spec);
  const { log } = service;
  const crash = (message: string, cause: unknown): never => {
    log.fatal({ err: cause }, message);
    process.exit(1);
  };
  onUncaught((cause) => crash('uncaught error', cause));
  const tracing = await service.startTracing(spec.service);
  let exitCode = 0;
  try {
    await Promise.race([service.start({ tracing, crash }), stop.received]);
    await stop.received;
  } catch (cause) {
    exitCode = 1;
    // Some configuration errors appear only now, such as a used port. Print them like the others.
    if (cause instanceof ConfigError) process.stderr.write(`${spec.service}: ${cause.message}\n`);
    else log.fatal({ err: cause }, 'service failed to start');
  }
  stop.begin();
  exitCode = Math.max(exitCode, await service.stop());
  await tracing.shutdown();
  log.info({ exit_code: exitCode }, 'service stopped');
  process.exit(exitCode);
}

function openOrExit<Schema extends EnvSchema>(spec: ServiceSpec<Schema>): Service<Schema> {
  try {
    return new Service(spec, { env: process.env, args: process.argv.slice(2) });
  } catch (cause) {
    if (!(cause instanceof ConfigError)) throw cause;
    process.stderr.write(`${spec.service}: ${cause.message}\n`);
    process.exit(1);
  }
}
