import { type Bus, PublishRejected } from '@whoosh/bus';
import { CallError, type Principal, seatIdOf, STREAMS, transcripts } from '@whoosh/contracts';
import { newId } from '@whoosh/lifecycle';
import {
  AGENT_TRANSCRIPT_BYTES_MAX,
  limitTranscript,
  type TranscriptDecision,
  type TranscriptUse,
} from '../domain/transcript-limit.ts';

const STREAM = STREAMS.WHOOSH_TRANSCRIPTS.name;
/** An agent sends one part after another. Only an agent that sends many at once needs more attempts. */
const ATTEMPTS_MAX = 5;
const BYTES_HEADER = 'Whoosh-Transcript-Bytes';
const NOTICE_HEADER = 'Whoosh-Transcript-Notice';
/** An agent can work for many repositories, one after another. The seat decides who may read a part. */
export const SEAT_HEADER = 'Whoosh-Transcript-Seat';
const LIMIT_REACHED = `This agent has reached the limit of ${AGENT_TRANSCRIPT_BYTES_MAX / 1024 / 1024} MiB for its transcript. The next entries are missing.`;

type Part = transcripts.Transcript;

/** Stores what agents say and do in the stream WHOOSH_TRANSCRIPTS, without secrets. */
export class TranscriptStore {
  readonly #bus: Bus;
  readonly #maskText: (text: string) => string;

  constructor(bus: Bus, mask: (text: string) => string) {
    this.#bus = bus;
    this.#maskText = mask;
  }

  async add(part: Part, principal: Principal): Promise<{ id: string }> {
    if (principal.id !== part.agent_id) {
      throw new CallError('permission_denied', 'An agent writes only its own transcript.');
    }
    const masked = Buffer.from(JSON.stringify({ ...part, entries: this.#mask(part.entries) }));
    for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
      const last = await this.#lastOf(part.agent_id);
      const decision = limitTranscript(last?.use, masked.length, Date.now());
      if (
        await this.#store(decision, { ...part, seatId: seatIdOf(principal) }, masked, last?.sequence ?? 0)
      ) {
        if (decision.action === 'store') return { id: part.id };
        throw new CallError('resource_exhausted', LIMIT_REACHED);
      }
    }
    throw new CallError('unavailable', 'This agent sends too many parts of its transcript at once.');
  }

  #mask(entries: Part['entries']): Part['entries'] {
    const mask = this.#maskText;
    return entries.map(({ title, text, ...entry }) => ({
      ...entry,
      ...(title !== undefined && { title: mask(title) }),
      text: mask(text),
    }));
  }

  /** The stream knows how much an agent has stored, so the limit applies to all replicas together, and after a restart. */
  async #lastOf(agentId: string): Promise<{ sequence: number; use: TranscriptUse } | undefined> {
    const subject = transcripts.transcript.subject.at({ agent: agentId });
    const message = await this.#bus.jsm.direct.getMessage(STREAM, { last_by_subj: subject });
    if (message === null) return undefined;
    const use = {
      bytes: Number(message.header.get(BYTES_HEADER)) || 0,
      atMs: message.time.getTime(),
      endsWithNotice: message.header.has(NOTICE_HEADER),
    };
    return { sequence: message.seq, use };
  }

  /** Returns false when another part was stored since the decision. */
  async #store(
    decision: TranscriptDecision,
    { agent_id, id, seatId }: Part & { readonly seatId: string | undefined },
    masked: Uint8Array,
    expectLastSubjectSequence: number,
  ): Promise<boolean> {
    if (decision.action === 'reject') return true;
    const isNotice = decision.action === 'store_notice';
    const headers = {
      [BYTES_HEADER]: String(decision.bytes),
      ...(isNotice && { [NOTICE_HEADER]: 'true' }),
      ...(seatId !== undefined && { [SEAT_HEADER]: seatId }),
    };
    const subject = transcripts.transcript.subject.at({ agent: agent_id });
    const body = isNotice ? noticeOf(agent_id) : masked;
    try {
      const options = { expectLastSubjectSequence, headers, ...(!isNotice && { id }) };
      await this.#bus.publishToStream(subject, body, options);
      return true;
    } catch (cause) {
      if (cause instanceof PublishRejected && cause.reason === 'lost') return false;
      throw cause;
    }
  }
}

function noticeOf(agentId: string): Part {
  const at = new Date().toISOString();
  return { agent_id: agentId, id: newId(), entries: [{ at, kind: 'error', text: LIMIT_REACHED }] };
}
