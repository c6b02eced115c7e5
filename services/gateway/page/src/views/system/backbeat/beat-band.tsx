import { useEffect, useRef } from 'preact/hooks';
import { useObservable, useNow } from '../../../live/observable.ts';
import { isSilent, type ReceivedBeat } from '../../../live/received-beats.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { beatMsOf } from './beat-marks.ts';
import { drawEcg, type Look } from './ecg.ts';

/** The current beat of the cluster, as a line and in numbers. It is low, because the work below is more important. */
export function BeatBand({ live }: { live: LiveData }) {
  const beats = useObservable(live.beats);
  useNow(500);
  const last = beats.at(-1);
  const nowMs = performance.now();
  const hasNoBeat = isSilent(beats, nowMs);
  const degraded = last?.frame.metadata?.cluster_health === 'degraded';
  return (
    <section class={`beat ${hasNoBeat ? 'silent' : ''}`} aria-label="Beat">
      <dl class="beat-figures">
        <div class="tempo">
          <dt>Tempo</dt>
          <dd>{last ? `${Number(last.frame.tempo_bpm.toFixed(1))} BPM` : '–'}</dd>
        </div>
        <div>
          <dt>Beat</dt>
          <dd>{last ? last.frame.beat_index.toLocaleString('en') : '–'}</dd>
        </div>
        <div>
          <dt>Bar</dt>
          <dd>{last ? <BarDots beats={beats} last={last} /> : '–'}</dd>
        </div>
        <div class="leads">
          <dt>Leader</dt>
          <dd>{last?.frame.metadata?.node ?? '–'}</dd>
        </div>
        <div class="state">
          <dt>Pulse</dt>
          <dd>
            {last === undefined
              ? 'connecting'
              : hasNoBeat
                ? `no beat for ${((nowMs - last.atMs) / 1_000).toFixed(0)} s`
                : degraded
                  ? 'degraded'
                  : 'in time'}
          </dd>
        </div>
      </dl>
      <Trace beats={beats} />
    </section>
  );
}

function BarDots({ beats, last }: { beats: readonly ReceivedBeat[]; last: ReceivedBeat }) {
  const length = last.frame.metadata?.bar_length ?? 4;
  const downbeat = beats.findLast(({ frame }) => frame.downbeat);
  const at = downbeat ? last.frame.beat_index - downbeat.frame.beat_index : 0;
  if (length > 12) return <>{`${at + 1} of ${length}`}</>;
  return (
    <span class="bar-dots" role="img" aria-label={`beat ${at + 1} of ${length}`}>
      {Array.from({ length }, (_, index) => (
        <i key={index} class={`${index === 0 ? 'one' : ''} ${index <= at ? 'on' : ''}`} />
      ))}
    </span>
  );
}

function Trace({ beats }: { beats: readonly ReceivedBeat[] }) {
  const ref = useRef<HTMLCanvasElement>(null);
  const received = useRef(beats);
  received.current = beats;
  useEffect(() => {
    const canvas = ref.current;
    if (!canvas) return undefined;
    const calm = matchMedia('(prefers-reduced-motion: reduce)');
    let look = lookOf(canvas);
    let count = 0;
    let frame = requestAnimationFrame(function draw() {
      // Read the colours of the theme only sometimes, because this is slower than drawing.
      if (count % 30 === 0) look = lookOf(canvas);
      // With reduced motion, the line does not scroll. It changes once per beat.
      const last = received.current.at(-1);
      const isDue = !calm.matches || count % 15 === 0;
      const nowMs = calm.matches && last ? last.atMs + beatMsOf(last) * 0.6 : performance.now();
      if (isDue) drawEcg(canvas, received.current, nowMs, look);
      count += 1;
      frame = requestAnimationFrame(draw);
    });
    return () => cancelAnimationFrame(frame);
  }, []);
  return <canvas ref={ref} aria-hidden="true" />;
}

function lookOf(canvas: HTMLElement): Look {
  const style = getComputedStyle(canvas);
  const of = (name: string) => style.getPropertyValue(name).trim();
  return {
    line: of('--pulse'),
    faint: of('--rule'),
    text: of('--ink-soft'),
    bad: of('--bad'),
    wait: of('--wait'),
    phases: { planning: of('--planning'), execution: of('--execution'), review: of('--review') },
  };
}
