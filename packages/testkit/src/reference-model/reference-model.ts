import { backbeat } from '@whoosh/contracts';
import {
  type ClosedWindow,
  gridOf,
  isCredible,
  isEarly,
  lastBeatAllowed,
  readMarker,
} from './marker-clock.ts';
import { ReferenceRotations } from './reference-rotations.ts';
import { NO_SIGNATURES, type SignatureRules, verdictOf } from './signature-verdict.ts';
import { kindOf, parse, type StoredMessage } from './stored-message.ts';
import { type Claim, ReferencePromises } from './reference-promises.ts';
import { lastClaims, referenceTasks, referenceWork } from './reference-work.ts';

/** The defined part of a report: numbers, and the categories and counts of its issues in their order. */
export type ReportNumbers = Omit<backbeat.BarReport, 'issues' | 'type'> & {
  readonly issues: readonly { readonly category: string; readonly count: number }[];
};

export interface ReferenceWindow {
  readonly report: ReportNumbers;
  /** Promises that were neither kept nor broken when the window closed. */
  readonly openPromises: number;
}

const CLAIMS_PER_AGENT_AND_BEAT = 16;

type Refusal = 'malformed' | 'schema' | 'foreign_agent' | 'unsigned' | 'signature';
const REFUSALS = ['malformed', 'schema', 'foreign_agent', 'unsigned', 'signature', 'ahead', 'flood'] as const;

/**
 * Computes the reports of one epoch from its claims stream, by the definitions and without code of reverb. It
 * validates every claim with the contract, keeps it until the marker of its window, then sorts and counts
 * with plain sets. It is slow and simple on purpose. Tests and the benchmark compare reverb's reports with
 * it.
 */
export class ReferenceModel {
  readonly windows: ReferenceWindow[] = [];
  readonly #rules: SignatureRules;
  /** Claims of open windows, without duplicates. */
  #pending = new Map<string, Claim>();
  #perBeat = new Map<string, number>();
  readonly #promises = new ReferencePromises();
  readonly #rotations = new ReferenceRotations();
  #late = 0;
  #refused: Partial<Record<(typeof REFUSALS)[number], number>> = {};
  #agentsBefore = new Set<string>();
  #closed: ClosedWindow | undefined;

  constructor(rules: SignatureRules = NO_SIGNATURES) {
    this.#rules = rules;
  }

  /** Takes the messages of the stream in their order and ignores those of other kinds. */
  take(message: StoredMessage): void {
    const kind = kindOf(message);
    if (kind === 'claim') this.#claim(message);
    else if (kind === 'rotation') this.#rotation(message);
    else if (kind === 'close') this.#close(message);
  }

  #claim(message: StoredMessage): void {
    const body = readClaim(message, this.#rules);
    if (typeof body === 'string') {
      this.#refuse(body);
      return;
    }
    const beat = body.beat_index;
    if (this.#closed !== undefined && beat <= this.#closed.marker.to_beat) {
      this.#late += 1;
      return;
    }
    if (beat > lastBeatAllowed(this.#closed, message.storedAtMs)) {
      this.#refuse('ahead');
      return;
    }
    const place = placeOf(body);
    const key = `${place} ${body.hlc.toLowerCase()}`;
    if (this.#pending.has(key)) return;
    const received = this.#perBeat.get(place) ?? 0;
    if (received >= CLAIMS_PER_AGENT_AND_BEAT) {
      this.#refuse('flood');
      return;
    }
    this.#perBeat.set(place, received + 1);
    this.#pending.set(key, { message, body });
  }

  #rotation(message: StoredMessage): void {
    const isValid = verdictOf(message, this.#rules) === 'valid';
    this.#rotations.take(message.text, isValid, lastBeatAllowed(this.#closed, message.storedAtMs));
  }

  #close(message: StoredMessage): void {
    const { storedAtMs } = message;
    const marker = readMarker(message);
    const before = this.#closed;
    if (marker === undefined || (before !== undefined && marker.to_beat <= before.marker.to_beat)) return;
    if (!isCredible(marker, storedAtMs, before)) return;
    const closed: ClosedWindow = { marker, storedAtMs, grid: gridOf(marker, storedAtMs, before) };
    const members = this.#membersOf(closed, Math.max(marker.from_beat, (before?.marker.to_beat ?? -1) + 1));
    const agents = new Set(members.map(({ body }) => body.agent_id));
    const sums = this.#promises.sum(members, marker.to_beat, storedAtMs - marker.grace_ms);
    const allowed = lastBeatAllowed(closed, storedAtMs);
    const { unmet, refused } = this.#rotations.close(marker.to_beat, allowed);
    const silent = [...this.#agentsBefore].filter((agent) => !agents.has(agent)).length;
    const counts: [string, number][] = [
      ['stream_outage', marker.stream_outage === true ? 1 : 0],
      ['rotations_unmet', unmet],
      ['invalid_rotations', refused],
      ['missed_windows', marker.missed_windows],
      ['missed_beats', marker.missed_beats],
      ['broken_promises', sums.broken],
      ...referenceWork(members),
      ['late_claims', this.#late],
      ['silent_agents', silent],
      ...REFUSALS.map((reason): [string, number] => [`invalid_claims_${reason}`, this.#refused[reason] ?? 0]),
    ];
    const report: ReportNumbers = {
      window_id: marker.window_id,
      from_beat: marker.from_beat,
      to_beat: marker.to_beat,
      agents_reporting: agents.size,
      on_time_reviews: sums.onTime,
      help_promises_fulfilled: sums.helped,
      secret_rotations_ok: unmet === 0,
      tempo_drift_ms: marker.tempo_drift_ms,
      issues: [...counts.filter(([, count]) => count > 0), ...referenceTasks(members)].map(
        ([category, count]) => ({ category, count }),
      ),
    };
    this.windows.push({ report, openPromises: this.#promises.open });
    this.#late = 0;
    this.#refused = {};
    const staying = lastClaims(members).filter(({ body }) => !['completed', 'failed'].includes(body.state));
    this.#agentsBefore = new Set(staying.map(({ body }) => body.agent_id));
    this.#closed = closed;
    this.#forgetBeyond(allowed);
  }

  /**
   * Returns the window's claims in the order of their beats. Counts and removes all other claims up to its
   * end.
   */
  #membersOf(closed: ClosedWindow, from: number): Claim[] {
    const members: Claim[] = [];
    const later = new Map<string, Claim>();
    for (const [key, claim] of this.#pending) {
      const beat = claim.body.beat_index;
      if (beat > closed.marker.to_beat) later.set(key, claim);
      else if (beat < from) this.#late += 1;
      else if (isEarly(beat, claim.message.storedAtMs, closed)) this.#refuse('ahead');
      else members.push(claim);
    }
    this.#keep(later);
    return members.toSorted(
      (a, b) => a.body.beat_index - b.body.beat_index || a.message.sequence - b.message.sequence,
    );
  }

  /** Claims that turn out to be too far ahead count in the next report. */
  #forgetBeyond(beat: number): void {
    const kept = new Map([...this.#pending].filter(([, { body }]) => body.beat_index <= beat));
    if (kept.size < this.#pending.size) this.#refuse('ahead', this.#pending.size - kept.size);
    this.#keep(kept);
  }

  #keep(claims: Map<string, Claim>): void {
    this.#pending = claims;
    this.#perBeat = new Map();
    for (const { body } of claims.values()) {
      const place = placeOf(body);
      this.#perBeat.set(place, (this.#perBeat.get(place) ?? 0) + 1);
    }
  }

  #refuse(reason: (typeof REFUSALS)[number], by = 1): void {
    this.#refused[reason] = (this.#refused[reason] ?? 0) + by;
  }
}

/** Returns the reports of a whole stream. */
export function referenceReports(messages: Iterable<StoredMessage>, rules?: SignatureRules): ReportNumbers[] {
  const model = new ReferenceModel(rules);
  for (const message of messages) model.take(message);
  return model.windows.map(({ report }) => report);
}

/** Removes the parts of a stored report that the model does not compute: severities and sentences. */
export function numbersOf({ type: _type, issues, ...report }: backbeat.BarReport): ReportNumbers {
  return { ...report, issues: issues.map(({ category, count }) => ({ category, count })) };
}

function placeOf({ agent_id: agent, beat_index: beat }: backbeat.StatusClaim): string {
  return `${agent} ${beat}`;
}

function readClaim(message: StoredMessage, rules: SignatureRules): backbeat.StatusClaim | Refusal {
  const { subject, text } = message;
  if (Buffer.byteLength(text) > backbeat.CLAIM_BYTES_MAX) return 'schema';
  const json = parse(text);
  if (json === undefined) return 'malformed';
  const { data } = backbeat.StatusClaim.safeParse(json);
  if (data === undefined) return 'schema';
  if (!subject.endsWith(`.claim.${data.agent_id}`)) return 'foreign_agent';
  const verdict = verdictOf(message, rules);
  return verdict === 'valid' ? data : verdict;
}
