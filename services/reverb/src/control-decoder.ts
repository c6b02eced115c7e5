import { windowIdOf } from '@whoosh/beat-rules';
import { backbeat } from '@whoosh/contracts';
import { parseJson } from '@whoosh/stdx';
import { type StreamEntry } from './domain/entry.ts';

/** Larger rotations and markers are not parsed. */
export const CONTROL_BYTES_MAX = 8 * 1024;
/** The longest bar. A marker that closes more beats is invalid. */
const WINDOW_BEATS_MAX = 10_000;

/** The position of a message in the stream. */
export interface StreamPosition {
  readonly sequence: number;
  readonly storedAtMs: number;
}

/** Reads a rotation. Never throws. */
export function readRotation(payload: Uint8Array, { sequence, storedAtMs }: StreamPosition): StreamEntry {
  const what = { kind: 'broken', what: 'rotation', sequence, storedAtMs } as const;
  const body = parse(payload);
  if (body === undefined) return { ...what, reason: 'malformed' };
  const rotation = backbeat.Rotation.safeParse(body);
  if (!rotation.success) return { ...what, reason: 'schema' };
  return { kind: 'rotation', rotation: rotation.data, sequence, storedAtMs };
}

/**
 * Reads the marker of a window. The last token of `subject` is the window id, which must match cluster, epoch
 * and first beat. Never throws.
 */
export function readMarker(
  subject: string,
  payload: Uint8Array,
  { sequence, storedAtMs }: StreamPosition,
): StreamEntry {
  const what = { kind: 'broken', what: 'marker', sequence, storedAtMs } as const;
  const body = parse(payload);
  if (body === undefined) return { ...what, reason: 'malformed' };
  const marker = backbeat.WindowClose.safeParse(body);
  if (!marker.success) return { ...what, reason: 'schema' };
  const beats = marker.data.to_beat - marker.data.from_beat + 1;
  if (beats < 1 || beats > WINDOW_BEATS_MAX) return { ...what, reason: 'schema' };
  if (!subject.endsWith(`.${marker.data.window_id}`)) return { ...what, reason: 'foreign_window' };
  const { epoch, from_beat: from, window_id: id } = marker.data;
  const [, cluster = ''] = subject.split('.', 2);
  // The comparison is case-sensitive, because another spelling of the same id would be a second window.
  if (id !== windowIdOf(cluster, epoch, from)) return { ...what, reason: 'implausible' };
  return { kind: 'marker', marker: marker.data, sequence, storedAtMs };
}

/**
 * Returns undefined for invalid JSON, and null, which no contract accepts, for a payload that is too large.
 */
function parse(payload: Uint8Array): unknown {
  if (payload.byteLength > CONTROL_BYTES_MAX) return null;
  return parseJson(payload);
}
