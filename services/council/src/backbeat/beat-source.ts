import { type Beat, type BeatListener } from '@whoosh/backbeat-sdk';
import { pause } from '@whoosh/lifecycle';
import { type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { localBeat, type LocalGrid, msUntilNextBar, type CouncilBeat } from '../domain/local-grid.ts';

/** Without a beat in this time after the start, the council uses the local grid until the first beat arrives. */
const SILENCE_MS_MAX = 10_000;
const MINUTE_MS = 60_000;
/** One wait of the loop. It then checks again whether there is a pulse. */
const WAIT_MS_MAX = 60_000;

export interface BeatSourceOptions {
  /** Undefined when BACKBEAT is disabled. */
  readonly listener: BeatListener | undefined;
  readonly grid: LocalGrid;
  readonly clock: Clock;
  readonly log: Log;
  readonly silenceMsMax?: number;
  readonly onLocal: (isLocal: boolean) => void;
}

/**
 * The current beat and the downbeats. They come from the pulse. The listener continues the grid of a pulse that stops. If no beat
 * has ever arrived, they come from the local grid.
 */
export class BeatSource {
  readonly #options: BeatSourceOptions;
  readonly #silentUntil: number;

  constructor(options: BeatSourceOptions) {
    this.#options = options;
    const { clock, listener, silenceMsMax = SILENCE_MS_MAX } = options;
    this.#silentUntil = listener === undefined ? 0 : clock.now() + silenceMsMax;
  }

  now(): CouncilBeat {
    const { listener, grid, clock } = this.#options;
    const beat = listener?.currentBeat();
    return beat === undefined ? localBeat(grid, clock.now()) : pulseBeat(beat);
  }

  /** Calls `onDownbeat` at the first beat of each bar, one call at a time. A bar that begins during a call is skipped. */
  async run(onDownbeat: (beat: CouncilBeat) => Promise<void>, signal: AbortSignal): Promise<void> {
    const { listener, log, onLocal } = this.#options;
    const unsubscribe = listener?.onDownbeat(async (beat) => {
      onLocal(false);
      await onDownbeat(pulseBeat(beat));
    });
    const stopReporting = listener?.onProblem((problem) => {
      if (problem.kind !== 'failed_callback') return;
      log.error(
        { err: problem.cause, beat: problem.beat.index },
        'downbeat failed, the council continues at the next bar',
      );
    });
    try {
      await this.#runLocally(onDownbeat, signal);
    } finally {
      unsubscribe?.();
      stopReporting?.();
    }
  }

  async #runLocally(onDownbeat: (beat: CouncilBeat) => Promise<void>, signal: AbortSignal): Promise<void> {
    const { clock, grid, log, onLocal } = this.#options;
    let isLogged = false;
    while (!signal.aborted) {
      if (!this.#isLocal()) {
        isLogged = false;
        await pause(Math.max(0, this.#silentUntil - clock.now()) || SILENCE_MS_MAX, signal);
        continue;
      }
      if (!isLogged)
        log.warn({ beat_ms: grid.beatMs }, 'no beat from the pulse, rounds follow the local grid');
      isLogged = true;
      onLocal(true);
      await pause(Math.min(msUntilNextBar(grid, clock.now()) + 1, WAIT_MS_MAX), signal);
      if (this.#isLocal() && !signal.aborted) await onDownbeat(localBeat(grid, clock.now()));
    }
  }

  #isLocal(): boolean {
    const { listener, clock } = this.#options;
    if (listener === undefined) return true;
    return listener.health().mode === 'silent' && clock.now() >= this.#silentUntil;
  }
}

function pulseBeat({ index, windowFrom, barLength, tempoBpm }: Beat): CouncilBeat {
  return { index, barFrom: windowFrom, barLength, beatMs: MINUTE_MS / tempoBpm, isFromPulse: true };
}
