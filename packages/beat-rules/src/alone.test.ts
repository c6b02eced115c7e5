/** How a listener continues without frames and returns, for any tempo, change of tempo, silence and epoch. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BeatClock, type BeatClockEvent, type BeatClockFrame, SLEW_MAX } from './beat-clock.ts';

type Told = BeatClockEvent<BeatClockFrame> & {
  readonly atMs: number;
  /** The epoch, and the length of a beat on the listener's grid, at this event. */
  readonly epoch: number;
  readonly beatMs: number;
};

/** A listener in virtual time that wakes up exactly when it wants. */
class Listener {
  readonly beatClock = new BeatClock<BeatClockFrame>();
  readonly told: Told[] = [];
  #nowMs = 0;

  pass(toMs: number): void {
    for (;;) {
      const wakeAtMs = this.beatClock.wakeAtMs();
      if (wakeAtMs === undefined || wakeAtMs > toMs) break;
      this.#nowMs = Math.max(this.#nowMs, wakeAtMs);
      this.#take(this.beatClock.tick(this.#nowMs));
    }
    this.#nowMs = toMs;
  }

  hear(atMs: number, frame: BeatClockFrame): void {
    this.pass(atMs);
    this.#take(this.beatClock.receive(frame, atMs));
    this.#take(this.beatClock.tick(atMs));
  }

  get beats() {
    return this.told.filter((event) => event.kind === 'beat');
  }

  #take(events: BeatClockEvent<BeatClockFrame>[]): void {
    const { fence, grid } = this.beatClock;
    for (const event of events) {
      this.told.push({ ...event, atMs: this.#nowMs, epoch: fence?.epoch ?? 0, beatMs: grid.beatMs });
    }
  }
}

interface Pulse {
  readonly epoch?: number;
  readonly tempoBpm: number;
  /** From this beat on, the tempo is multiplied by `factor`. */
  readonly stepAt: number;
  readonly factor: number;
  readonly beginMs?: number;
  readonly withAt: boolean;
}

/** The frame of a beat and its time. */
function beatOf(pulse: Pulse, index: number): { atMs: number; frame: BeatClockFrame } {
  const { epoch = 1, tempoBpm, stepAt, factor, beginMs = 0, withAt } = pulse;
  const [slow, fast] = [60_000 / tempoBpm, 60_000 / (tempoBpm * factor)];
  const atMs = beginMs + Math.min(index, stepAt) * slow + Math.max(0, index - stepAt) * fast;
  const now = index >= stepAt ? tempoBpm * factor : tempoBpm;
  return { atMs, frame: { epoch, term: 1, index, tempoBpm: now, ...(withAt ? { at: atMs } : {}) } };
}

const tempo = fc.constantFrom(0.1, 2, 30, 60, 120, 600, 1_000);
const factor = fc.double({ min: 1 / 1.1, max: 1.1, noNaN: true });

test('makes its own beat after 1.5 beats without a frame, not earlier', async () => {
  const scene = fc.record({ tempoBpm: tempo, stepAt: fc.nat(60), factor, withAt: fc.boolean() });
  await fc.assert(
    fc.property(
      scene,
      fc.integer({ min: 1, max: 60 }),
      fc.integer({ min: 1, max: 9 }),
      (pulse, heard, own) => {
        const listener = new Listener();
        for (let index = 0; index < heard; index += 1) {
          const { atMs, frame } = beatOf(pulse, index);
          listener.hear(atMs, frame);
        }
        const last = beatOf(pulse, heard - 1);
        const beatMs = 60_000 / last.frame.tempoBpm;
        listener.pass(last.atMs + 1.499 * beatMs);
        expect(listener.beatClock.mode).toBe('locked');
        expect(listener.beats).toHaveLength(heard);
        listener.pass(last.atMs + 1.501 * beatMs);
        expect(listener.beatClock.mode).toBe('degraded');
        listener.pass(last.atMs + (own + 0.51) * beatMs);
        const alone = listener.beats.slice(heard);
        expect(alone.map(({ index }) => index)).toEqual(Array.from({ length: own }, (_, i) => heard + i));
        for (const [i, { atMs, degraded }] of alone.entries()) {
          expect(degraded).toBe(true);
          const fallsBeats = i === 0 ? 1.5 : i + 1;
          expect(Math.abs(atMs - last.atMs - fallsBeats * beatMs)).toBeLessThan(0.001 * beatMs);
        }
      },
    ),
    { numRuns: 300 },
  );
});

const LOCKED_BEATS = 30;
/** Three beats until a late pulse is accepted, ten to move by half a beat, and one more. */
const BACK_BEATS = 14;

test('returns to the pulse by at most 5 % of a beat per beat, never backwards, without repeating an index', async () => {
  const scene = fc.record({
    tempoBpm: tempo,
    stepAt: fc.integer({ min: 5, max: LOCKED_BEATS + 40 }),
    factor: fc.oneof(fc.constant(1), factor),
    withAt: fc.boolean(),
  });
  const silenceBeats = fc.integer({ min: 2, max: 30 });
  // How far the two clocks drifted apart meanwhile, in beats. Made from whole numbers, because most random
  // doubles are close to zero.
  const parted = fc.oneof(
    fc.constant(0),
    fc.integer({ min: -490, max: 490 }).map((thousandths) => thousandths / 1_000),
  );
  let slewed = 0;
  await fc.assert(
    fc.property(scene, silenceBeats, parted, (pulse, silence, partedBeats) => {
      const listener = new Listener();
      const partedMs = (partedBeats * 60_000) / pulse.tempoBpm;
      const end = LOCKED_BEATS + silence + 60;
      for (let index = 0; index < end; index += 1) {
        const { atMs, frame } = beatOf(pulse, index);
        if (index < LOCKED_BEATS) listener.hear(atMs, frame);
        else if (index >= LOCKED_BEATS + silence) listener.hear(atMs + partedMs, frame);
      }
      const { beats, told } = listener;
      expect(told.some((event) => event.kind === 'mode' && event.mode === 'degraded')).toBe(true);
      for (const [i, beat] of beats.entries()) {
        const before = beats[i - 1];
        if (before === undefined) continue;
        expect(beat.index).toBeGreaterThan(before.index);
        // After a jump, two beats can have the same time.
        expect(beat.atMs).toBeGreaterThanOrEqual(before.atMs);
      }
      // After a missed tempo change or a large drift, the pulse is more than half a beat away, so the
      // listener jumps.
      const isFar = told.some(({ kind }) => kind === 'jumped' || kind === 'late' || kind === 'dropped');
      // Without a tempo change it always slews.
      if (pulse.factor === 1) expect(isFar).toBe(false);
      if (isFar) return;
      slewed += 1;
      // The first self-made beat is half a beat late, because the listener waited for the frame.
      const own = beats.filter(({ index }) => index > LOCKED_BEATS);
      for (const [i, beat] of own.entries()) {
        const before = own[i - 1];
        if (before === undefined) continue;
        const gapMs = beat.atMs - before.atMs;
        expect(beat.index).toBe(before.index + 1);
        // A tempo change during the correction is known from one frame only, so its time is less exact.
        const slewMax = SLEW_MAX + (pulse.factor === 1 ? 0.001 : 0.01);
        expect(gapMs).toBeGreaterThanOrEqual((1 - slewMax) * Math.min(before.beatMs, beat.beatMs));
        expect(gapMs).toBeLessThanOrEqual((1 + slewMax) * Math.max(before.beatMs, beat.beatMs));
      }
      expect(listener.beatClock.mode).toBe('locked');
      for (const beat of own.filter(({ index }) => index >= LOCKED_BEATS + silence + BACK_BEATS)) {
        const trueMs = beatOf(pulse, beat.index).atMs + partedMs;
        expect(beat.degraded).toBe(false);
        expect(Math.abs(beat.atMs - trueMs)).toBeLessThan(0.002 * beat.beatMs + 1);
      }
    }),
    // A rare case: the first frame after the silence has a new tempo, and the next beat is already overdue.
    {
      numRuns: 300,
      examples: [
        [{ tempoBpm: 30, stepAt: 57, factor: 1.0886, withAt: true }, 30, 0.242],
        [{ tempoBpm: 0.1, stepAt: 30, factor: 1.0023, withAt: true }, 26, 0.06],
      ],
    },
  );
  expect(slewed).toBeGreaterThan(0);
});

test('repeats no beat after a new epoch or a change of tempo', async () => {
  const scene = fc.record({
    tempoBpm: fc.constantFrom(60, 120),
    stepAt: fc.integer({ min: 2, max: 40 }),
    factor,
    withAt: fc.boolean(),
  });
  const silenceBeats = fc.double({ min: 0, max: 40, noNaN: true });
  const lost = fc.array(fc.boolean(), { minLength: 20, maxLength: 20 });
  await fc.assert(
    fc.property(scene, scene, silenceBeats, lost, (old, young, silence, isLost) => {
      const listener = new Listener();
      for (let index = 0; index < LOCKED_BEATS; index += 1) {
        const { atMs, frame } = beatOf(old, index);
        listener.hear(atMs, frame);
      }
      const last = beatOf(old, LOCKED_BEATS - 1);
      const beginMs = last.atMs + 1 + (silence * 60_000) / last.frame.tempoBpm;
      const reborn = { ...young, epoch: 2, beginMs };
      for (let index = 0; index < 60; index += 1) {
        const { atMs, frame } = beatOf(reborn, index);
        if (isLost[index] !== true) listener.hear(atMs, frame);
        else listener.pass(atMs);
      }
      for (const [i, beat] of listener.beats.entries()) {
        const before = listener.beats[i - 1];
        if (before === undefined) continue;
        expect(beat.atMs).toBeGreaterThanOrEqual(before.atMs);
        const isLater =
          beat.epoch > before.epoch || (beat.epoch === before.epoch && beat.index > before.index);
        expect(isLater).toBe(true);
      }
      expect(listener.beatClock.fence).toMatchObject({ epoch: 2, index: 59 });
      expect(listener.beatClock.mode).toBe('locked');
      expect(listener.beats.at(-1)).toMatchObject({ index: 59, degraded: false, epoch: 2 });
    }),
    { numRuns: 300 },
  );
});
