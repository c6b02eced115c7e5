import { headers, type MsgHdrs } from '@nats-io/transport-node';
import { traceHeaders } from '@whoosh/lifecycle/telemetry';

/** Headers as a plain object, with the first value of each name. */
export function recordOf(from: MsgHdrs | undefined): Record<string, string> {
  const record: Record<string, string> = {};
  for (const name of from?.keys() ?? []) record[name] = from?.get(name) ?? '';
  return record;
}

/** Headers from an object, with the active trace. Skips undefined values. */
export function headersOf(record: Readonly<Record<string, string | undefined>>): MsgHdrs {
  const built = headers();
  for (const [name, value] of Object.entries({ ...traceHeaders(), ...record })) {
    if (value !== undefined) built.set(name, withoutLineBreaks(value));
  }
  return built;
}

/** Removes line ends from a header value. They would start the next header. */
export function withoutLineBreaks(text: string): string {
  return text.replaceAll(/[\r\n]+/g, ' ');
}
