import type { gateway } from '@whoosh/contracts';
import { useObservable } from '../../../live/observable.ts';
import { isAdmin } from '../../../live/rights.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useRequest } from '../../../live/use-request.ts';
import { ErrorAlert } from '../../../parts/bits.tsx';
import { TempoForm } from './tempo-form.tsx';

const STEPS_SHOWN = 6;

interface TempoProps {
  readonly live: LiveData;
  readonly status: gateway.BackbeatStatus | undefined;
}

/** The current and the target tempo. Admins can change it. */
export function TempoCard({ live, status }: TempoProps) {
  const last = useObservable(live.beats).at(-1)?.frame;
  const pulse = status?.pulse ?? null;
  const present = last?.tempo_bpm ?? pulse?.tempo_bpm ?? null;
  const target = pulse?.target_bpm ?? null;
  const mayChange = isAdmin(live.session.value);
  return (
    <section class="card tempo-card" aria-labelledby="tempo-title">
      <header>
        <h3 id="tempo-title">Tempo</h3>
        {pulse?.tempo_range && (
          <span class="line">
            {pulse.tempo_range.min_bpm} – {pulse.tempo_range.max_bpm} BPM in one step
          </span>
        )}
      </header>
      <p class="tempo-now">
        <b>{present === null ? '–' : present.toFixed(1)}</b> BPM
        {target !== null && present !== null && target !== present && (
          <span>
            {' '}
            → <b>{target.toFixed(1)}</b>
          </span>
        )}
      </p>
      {pulse?.ramp && (
        <Ramp live={live} ramp={pulse.ramp} beat={last?.beat_index ?? null} canCancel={mayChange} />
      )}
      {mayChange ? (
        <TempoForm live={live} pulse={pulse} present={present} beat={last?.beat_index ?? null} />
      ) : (
        <p class="hint">Admins can change the tempo.</p>
      )}
    </section>
  );
}

interface RampProps {
  readonly live: LiveData;
  readonly ramp: NonNullable<gateway.PulseCluster['ramp']>;
  readonly beat: number | null;
  readonly canCancel: boolean;
}

/** The next steps of a ramp. Each bar has one step. */
function Ramp({ live, ramp, beat, canCancel }: RampProps) {
  const { error, run } = useRequest();
  const steps = (ramp.steps ?? [{ tempo_bpm: ramp.next_bpm, at_beat: ramp.at_beat }]).filter(
    ({ at_beat: atBeat }) => beat === null || atBeat > beat,
  );
  const end = steps.at(-1);
  const cancel = async () => {
    await run(() => live.api.delete('/api/v1/backbeat/ramp'));
    await live.load('BACKBEAT');
  };
  return (
    <div class="ramp">
      <p>
        Ramp to <b>{ramp.target_bpm} BPM</b>, in steps of at most 10 % per bar
        {end && `; complete at beat ${end.at_beat.toLocaleString('en')}`}
      </p>
      <ol>
        {steps.slice(0, STEPS_SHOWN).map((step) => (
          <li key={step.at_beat}>
            <b>{step.tempo_bpm.toFixed(1)}</b>
            <small>beat {step.at_beat.toLocaleString('en')}</small>
          </li>
        ))}
        {steps.length > STEPS_SHOWN && (
          <li class="more">
            <small>and {steps.length - STEPS_SHOWN} more</small>
          </li>
        )}
      </ol>
      {canCancel && (
        <button type="button" class="danger" onClick={() => void cancel()}>
          Cancel ramp
        </button>
      )}
      <ErrorAlert error={error} />
    </div>
  );
}
