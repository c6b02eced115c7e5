/** Runs several services in one process. They share the thread and the loaded code, and still talk only over NATS. */
import { flushCompileCache } from 'node:module';
import { type Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { bypassProxyForLoopback, ConfigError, type EnvSchema } from './config/index.ts';
import { type Tracing } from './telemetry/index.ts';
import { pause } from './pause.ts';
import { onUncaught, stopSignals } from './process-events.ts';
import { loadService } from './load-service.ts';
import { releaseMemory } from './release-memory.ts';
import { Service, type ServiceInput, type ServiceSpec } from './service.ts';

/** A stage that waits for a server delays the next stage by this time at most. */
const STAGE_WAIT_MS = 10_000;

export interface HostedService extends ServiceInput {
  /** Tells the replicas of a service apart, such as `pulse-2`. */
  readonly name: string;
  /** The program that calls `runService`. */
  readonly file: string;
  readonly output: Writable;
}

export interface ServiceStage {
  readonly services: readonly HostedService[];
  /** Runs after the services of the stage have stopped. Without a signal, a service has failed to start. */
  readonly afterStop?: (signal: NodeJS.Signals | undefined) => Promise<void>;
}

interface Opened {
  readonly hosted: HostedService;
  readonly service: Service;
}

/**
 * Starts the stages in order, and stops them in reverse order. When one service fails, the process ends with code 1, and the last line of
 * standard error names the service.
 */
export async function runServices(name: string, stages: readonly ServiceStage[]): Promise<never> {
  bypassProxyForLoopback();
  const stop = stopSignals();
  onUncaught((cause) => exit(`uncaught error: ${inspect(cause)}`));
  const opened = await openAll(stages);
  flushCompileCache();
  const [first] = opened.flat();
  if (first === undefined) exit('there is no service to run');
  const tracing = await first.service.startTracing(name);
  const ending = new AbortController();
  const { promise: failure, resolve: fail } = Promise.withResolvers<string>();
  let begun = 0;
  const startAll = async (): Promise<void> => {
    for (const stage of opened) {
      if (ending.signal.aborted) return;
      begun += 1;
      const starts = stage.map((each) =>
        start(each, tracing).catch((cause: unknown) => {
          // After a stop signal, a start may fail with any error.
          if (!ending.signal.aborted) fail(reportFailedStart(each.hosted, cause));
          ending.abort();
        }),
      );
      await Promise.race([Promise.all(starts), pause(STAGE_WAIT_MS, ending.signal)]);
    }
    await releaseMemory();
  };
  void startAll();
  const end = await Promise.race([
    stop.received.then((signal) => ({ signal, problem: undefined })),
    failure.then((problem) => ({ signal: undefined, problem })),
  ]);
  stop.begin();
  ending.abort();
  const codes: number[] = [];
  for (let at = begun - 1; at >= 0; at -= 1) {
    codes.push(...(await Promise.all((opened[at] ?? []).map(stopOne))));
    await stages[at]?.afterStop?.(end.signal);
  }
  await tracing.shutdown();
  if (end.problem !== undefined) exit(end.problem);
  process.exit(Math.max(0, ...codes));
}

/** Reads the settings of all services before the first one starts. */
async function openAll(stages: readonly ServiceStage[]): Promise<Opened[][]> {
  const specs = new Map<string, ServiceSpec<EnvSchema>>();
  const opened: Opened[][] = [];
  for (const { services } of stages) {
    const stage: Opened[] = [];
    for (const hosted of services) {
      try {
        const spec = specs.get(hosted.file) ?? (await loadService(pathToFileURL(hosted.file)));
        specs.set(hosted.file, spec);
        stage.push({ hosted, service: new Service(spec, hosted) });
      } catch (cause) {
        exit(reportFailedStart(hosted, cause));
      }
    }
    opened.push(stage);
  }
  return opened;
}

function start({ hosted, service }: Opened, tracing: Tracing): Promise<void> {
  const crash = (message: string, cause: unknown): never => {
    service.log.fatal({ err: cause }, message);
    exit(`${hosted.name}: ${message}: ${summarize(cause)}`);
  };
  return service.start({ tracing, crash });
}

async function stopOne({ service }: Opened): Promise<number> {
  const code = await service.stop();
  service.log.info({ exit_code: code }, 'service stopped');
  return code;
}

/** Writes the details into the log of the service, and returns a short message. */
function reportFailedStart({ name, output }: HostedService, cause: unknown): string {
  const problem = `${name} failed to start: ${summarize(cause)}`;
  output.write(
    cause instanceof ConfigError ? `${problem}\n` : `${name} failed to start: ${inspect(cause)}\n`,
  );
  return problem;
}

function summarize(cause: unknown): string {
  if (!(cause instanceof Error)) return String(cause);
  return cause.cause instanceof Error ? `${cause.message}: ${cause.cause.message}` : cause.message;
}

function exit(problem: string): never {
  process.stderr.write(`${problem}\n`);
  process.exit(1);
}
