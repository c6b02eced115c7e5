import { backbeat } from '@whoosh/contracts';
import { parseJson, truncateAfter } from '@whoosh/stdx';
import type * as z from 'zod';
import { CONTROL_BYTES_MAX } from './control-decoder.ts';

/** Length of all names together, because they are logged. */
export const FIELDS_CHARACTERS_MAX = 200;
const FIELDS_MAX = 5;
const NAME_CHARACTERS_MAX = 64;

const CONTRACTS: Readonly<Record<string, { readonly schema: z.ZodType; readonly bytesMax: number }>> = {
  claim: { schema: backbeat.StatusClaim, bytesMax: backbeat.CLAIM_BYTES_MAX },
  rotation: { schema: backbeat.Rotation, bytesMax: CONTROL_BYTES_MAX },
  marker: { schema: backbeat.WindowClose, bytesMax: CONTROL_BYTES_MAX },
};
/** For these reasons the field is known. */
const FIELD_OF: Readonly<Record<string, string>> = {
  foreign_agent: 'agent_id',
  foreign_window: 'window_id',
  ahead: 'beat_index',
};

/**
 * Returns the names of the wrong fields of a message, never their values; empty if no field is wrong. It
 * parses the message again, so it is only called for logged examples.
 */
export function wrongFields(kind: string, reason: string, payload: Uint8Array): string {
  if (reason !== 'schema') return FIELD_OF[reason] ?? '';
  const contract = CONTRACTS[kind];
  if (contract === undefined) return '';
  if (payload.byteLength > contract.bytesMax)
    return `the whole message, which exceeds ${contract.bytesMax} bytes`;
  const read = contract.schema.safeParse(parseJson(payload));
  // If every field of a marker is valid, its number of beats is wrong.
  if (read.success) return kind === 'marker' ? 'to_beat' : '';
  const names = read.error.issues.flatMap(namesOf);
  const more = names.length > FIELDS_MAX ? ` and ${names.length - FIELDS_MAX} more` : '';
  const named = names.slice(0, FIELDS_MAX).join(', ');
  return named.slice(0, FIELDS_CHARACTERS_MAX - more.length) + more;
}

function namesOf(issue: z.core.$ZodIssue): string[] {
  const keys = issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key]) : [];
  return (keys.length > 0 ? keys : [issue.path]).map(nameOf);
}

/** Some names come from the sender. They are shortened and reduced to printable ASCII. */
function nameOf(path: readonly PropertyKey[]): string {
  if (path.length === 0) return 'the whole message';
  const parts = path.map((part) => String(part) || '""');
  const name = parts.join('.').replaceAll(/[^!-~]/g, '?');
  return truncateAfter(name, NAME_CHARACTERS_MAX, '...');
}
