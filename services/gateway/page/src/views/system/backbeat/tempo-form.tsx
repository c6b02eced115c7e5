import { useState } from 'preact/hooks';
import { ApiError, messageOf } from '../../../live/api.ts';
import type { backbeat, gateway } from '@whoosh/contracts';
import type { LiveData } from '../../../live/live-data.ts';
import { clock } from '../../../live/format.ts';

const REASON_CHARACTERS_MAX = 500;
/** The limits of a BeatFrame. The cluster can have narrower ones. */
const BPM_MIN = 0.1;
const BPM_MAX = 1_000;

type Outcome =
  | { readonly kind: 'none' }
  | { readonly kind: 'accepted'; readonly change: backbeat.TempoAccepted }
  | {
      readonly kind: 'range';
      readonly message: string;
      readonly asked: number;
      readonly offers: readonly number[];
    }
  | { readonly kind: 'failed'; readonly message: string };

interface FormProps {
  readonly live: LiveData;
  readonly pulse: gateway.PulseCluster | null;
  readonly present: number | null;
  /** The last received beat. */
  readonly beat: number | null;
}

export function TempoForm({ live, pulse, present, beat }: FormProps) {
  const [tempo, setTempo] = useState('');
  const [ramp, setRamp] = useState(false);
  const [reason, setReason] = useState('');
  const [isBusy, setBusy] = useState(false);
  const [outcome, setOutcome] = useState<Outcome>({ kind: 'none' });
  const range = ramp ? pulse?.ramp_range : pulse?.tempo_range;

  const send = async (bpm: number, asRamp: boolean) => {
    setBusy(true);
    setOutcome(await change(live, { tempo_bpm: bpm, ramp: asRamp, ...(reason && { reason }) }));
    setBusy(false);
    await live.load('BACKBEAT');
  };
  const submit = (event: Event) => {
    event.preventDefault();
    void send(Number(tempo), ramp);
  };
  const offer = (bpm: number, asRamp: boolean) => {
    setTempo(String(bpm));
    setRamp(asRamp);
    void send(bpm, asRamp);
  };
  return (
    <form class="tempo-form" onSubmit={submit}>
      <label>
        New tempo, BPM
        <input
          type="number"
          name="tempo"
          inputMode="decimal"
          required
          step="0.1"
          min={BPM_MIN}
          max={BPM_MAX}
          value={tempo}
          placeholder={present === null ? '' : String(present)}
          aria-describedby="tempo-range"
          onInput={(event) => setTempo(event.currentTarget.value)}
        />
        <small id="tempo-range">
          {range ? `${range.min_bpm} – ${range.max_bpm}` : 'the allowed tempo is unknown'}
        </small>
      </label>
      <label class="reason-field">
        Reason
        <input
          type="text"
          name="reason"
          maxLength={REASON_CHARACTERS_MAX}
          value={reason}
          onInput={(event) => setReason(event.currentTarget.value)}
        />
        <small>optional, appears in the log</small>
      </label>
      <label class="switch">
        <input
          type="checkbox"
          name="ramp"
          checked={ramp}
          onChange={(event) => setRamp(event.currentTarget.checked)}
        />
        Ramp: 10 % per bar
      </label>
      <button type="submit" class="primary" disabled={isBusy}>
        {isBusy ? 'Changing …' : 'Change tempo'}
      </button>
      <OutcomeLine
        outcome={outcome}
        beat={beat}
        onOffer={offer}
        isBusy={isBusy}
        rampRange={pulse?.ramp_range ?? null}
      />
    </form>
  );
}

async function change(
  live: LiveData,
  body: { tempo_bpm: number; ramp: boolean; reason?: string },
): Promise<Outcome> {
  try {
    return {
      kind: 'accepted',
      change: await live.api.post<backbeat.TempoAccepted>('/api/v1/backbeat/tempo', body),
    };
  } catch (cause) {
    const message = messageOf(cause);
    if (!(cause instanceof ApiError) || cause.status !== 409) return { kind: 'failed', message };
    const { min_bpm: min, max_bpm: max } = cause.details;
    const offers = [...new Set([min, max])].filter((bpm) => typeof bpm === 'number');
    return { kind: 'range', message, asked: body.tempo_bpm, offers };
  }
}

interface OutcomeProps {
  readonly outcome: Outcome;
  readonly beat: number | null;
  readonly onOffer: (bpm: number, ramp: boolean) => void;
  readonly isBusy: boolean;
  readonly rampRange: gateway.PulseCluster['ramp_range'];
}

/** The result of the last change. Screen readers read it aloud, because it appears after a delay. */
function OutcomeLine({ outcome, beat, onOffer, isBusy, rampRange }: OutcomeProps) {
  return (
    <div class="outcome" role="status" aria-live="polite">
      {outcome.kind === 'accepted' && <Accepted change={outcome.change} beat={beat} />}
      {outcome.kind === 'failed' && <p class="refused">{outcome.message}</p>}
      {outcome.kind === 'range' && (
        <>
          <p class="refused">{outcome.message}</p>
          <span class="offers">
            {outcome.offers.map((bpm) => (
              <button key={bpm} type="button" disabled={isBusy} onClick={() => onOffer(bpm, false)}>
                {bpm} BPM
              </button>
            ))}
            {rampRange && outcome.asked >= rampRange.min_bpm && outcome.asked <= rampRange.max_bpm && (
              <button type="button" disabled={isBusy} onClick={() => onOffer(outcome.asked, true)}>
                Ramp to {outcome.asked} BPM
              </button>
            )}
          </span>
        </>
      )}
    </div>
  );
}

function Accepted({ change, beat }: { change: backbeat.TempoAccepted; beat: number | null }) {
  const isDone = beat !== null && beat >= change.at_beat;
  return (
    <p>
      Accepted: The tempo {isDone ? 'changed' : 'changes'} to {change.tempo_bpm} BPM at {clock(change.at)},
      beat {change.at_beat.toLocaleString('en')}
      {change.ramp && `. This is the first step to ${change.target_bpm} BPM`}.
    </p>
  );
}
