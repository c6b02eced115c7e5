import { isSpanContextValid, trace } from '@opentelemetry/api';
import { type DestinationStream, type Level, type LevelWithSilent, type Logger, pino } from 'pino';
import { PinoPretty } from 'pino-pretty';
import { MASK, maskSecrets } from './mask-secrets.ts';

export type Log = Logger;

export interface LogOptions {
  readonly service: string;
  readonly level: LevelWithSilent;
  /** For people instead of machines. */
  readonly pretty: boolean;
  /** Default: standard output. */
  readonly destination?: DestinationStream;
}

/** The headers of HTTP messages. Other loggers turn these messages into plain objects, after our formatter has run. */
const HEADER_PATHS = [
  'authorization',
  'Authorization',
  'cookie',
  '["set-cookie"]',
  '["x-gitea-signature"]',
].flatMap((name) => {
  const member = name.startsWith('[') ? name : `.${name}`;
  return [`headers${member}`, `*.headers${member}`];
});

/** Writes one JSON object per line, with the id of its trace. Masks secrets by their names, at any depth. */
export function openLog({ service, level, pretty, destination }: LogOptions): Log {
  const options = {
    level,
    base: { service },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label as Level }), log: maskSecrets },
    serializers: { err: (cause: Error) => maskSecrets({ ...pino.stdSerializers.err(cause) }) },
    redact: { paths: HEADER_PATHS, censor: MASK },
    mixin: traceFields,
  };
  // Synchronous, so that the last lines before an exit are written.
  const sink = pretty
    ? PinoPretty({
        sync: true,
        ignore: 'service',
        messageFormat: '[{service}] {msg}',
        destination: destination ?? 1,
      })
    : (destination ?? pino.destination({ dest: 1, sync: true }));
  return pino(options, sink);
}

function traceFields(): object {
  const context = trace.getActiveSpan()?.spanContext();
  return context && isSpanContextValid(context) ? { trace_id: context.traceId } : {};
}
