import { backbeat } from '@whoosh/contracts';
import { isRecord } from '@whoosh/stdx';

/** The fields of a StatusClaim that the agent sets. The SDK adds the others. */
export type ClaimInput = Omit<backbeat.StatusClaim, 'type' | 'agent_id' | 'beat_index' | 'hlc'>;

/** The fields that the SDK adds. */
export interface ClaimFrame {
  readonly agentId: string;
  readonly beatIndex: number;
  readonly hlc: string;
  /** No frames arrived when the agent sent the claim. */
  readonly degraded: boolean;
}

/** One wrong field of a claim. */
export interface ClaimProblem {
  /** For example `progress`, `resources.cpu_percent` or `dependencies.3`; `claim` for the whole claim. */
  readonly field: string;
  readonly problem: string;
}

export type WrittenClaim =
  | { readonly ok: true; readonly payload: Uint8Array }
  | { readonly ok: false; readonly problems: readonly ClaimProblem[] };

const FILLED_IN = ['type', 'agent_id', 'beat_index', 'hlc'] as const;
const PROBLEMS_MAX = 20;
const SHOWN_CHARACTERS_MAX = 64;
const encoder = new TextEncoder();

/**
 * Returns the bytes of a claim, or all its problems. Stricter than the reading schema: synonyms of states are
 * not sent. Never throws.
 */
export function writeClaim(input: ClaimInput, frame: ClaimFrame): WrittenClaim {
  if (!isRecord(input)) return { ok: false, problems: [{ field: 'claim', problem: 'must be an object' }] };
  const checked = backbeat.StatusClaim.safeParse({
    ...input,
    type: 'backbeat.statusclaim.v1',
    agent_id: frame.agentId,
    beat_index: frame.beatIndex,
    hlc: frame.hlc,
    ...degradedMetadata(input, frame.degraded),
  });
  const issues = checked.success ? [] : checked.error.issues.flatMap(problemsOfIssue);
  const problems = [...ownProblems(input), ...issues.filter(({ field }) => field !== 'state')];
  if (problems.length > 0 || !checked.success)
    return { ok: false, problems: problems.slice(0, PROBLEMS_MAX) };
  return bytesOf(checked.data);
}

function ownProblems(input: Readonly<Record<string, unknown>>): ClaimProblem[] {
  const given = FILLED_IN.filter((field) => input[field] !== undefined);
  const problems = given.map((field) => ({ field, problem: 'is set by the SDK, remove it' }));
  const state = stateProblem(input['state']);
  return state === undefined ? problems : [...problems, { field: 'state', problem: state }];
}

function stateProblem(state: unknown): string | undefined {
  const states: readonly unknown[] = backbeat.CLAIM_STATES;
  if (states.includes(state)) return undefined;
  const known = `must be one of ${backbeat.CLAIM_STATES.join(', ')}`;
  if (typeof state !== 'string') return known;
  const synonyms: Readonly<Record<string, string>> = backbeat.CLAIM_STATE_SYNONYMS;
  const meant = Object.hasOwn(synonyms, state) ? synonyms[state] : undefined;
  return meant === undefined ? known : `must be "${meant}" instead of "${state}"`;
}

interface Issue {
  readonly code: string;
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly keys?: readonly string[];
}

function problemsOfIssue({ code, path, message, keys = [] }: Issue): ClaimProblem[] {
  if (code !== 'unrecognized_keys') return [{ field: fieldOf(path), problem: message }];
  return keys.map((key) => ({
    field: fieldOf([...path, key]),
    problem: 'is unknown, put own fields into metadata',
  }));
}

function fieldOf(path: readonly PropertyKey[]): string {
  return path.map(String).join('.').slice(0, SHOWN_CHARACTERS_MAX) || 'claim';
}

function degradedMetadata({ metadata }: ClaimInput, degraded: boolean): { metadata?: object } {
  // The validation reports a `metadata` that is no object.
  return degraded && (metadata === undefined || isRecord(metadata))
    ? { metadata: { ...metadata, degraded: true } }
    : {};
}

function bytesOf(claim: backbeat.StatusClaim): WrittenClaim {
  const text = jsonOf(claim);
  // Only `metadata` can contain any value of any size.
  if (text === undefined) return refused('cannot be written as JSON');
  const payload = encoder.encode(text);
  if (payload.byteLength <= backbeat.CLAIM_BYTES_MAX) return { ok: true, payload };
  return refused(
    `makes the claim ${payload.byteLength} bytes long, the limit is ${backbeat.CLAIM_BYTES_MAX}`,
  );
}

function refused(problem: string): WrittenClaim {
  return { ok: false, problems: [{ field: 'metadata', problem }] };
}

function jsonOf(claim: backbeat.StatusClaim): string | undefined {
  try {
    return JSON.stringify(claim);
  } catch {
    return undefined;
  }
}
