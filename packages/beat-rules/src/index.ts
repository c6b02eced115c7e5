/** The rules of the beat: pure functions and state machines without clock, socket or file. */
export { beatMsOf, isPulseSilent, phaseAt, phaseLengths } from './bar.ts';
export { type Bar, barOf, type Beat, beatAt, type ReceivedFrame } from './beat.ts';
export { BeatClock, type BeatClockEvent, type BeatClockFrame, type BeatClockMode } from './beat-clock.ts';
export { claimSlot } from './claim-slot.ts';
export { checkFence, type FencePoint, type FenceVerdict } from './fence.ts';
export {
  type DropReason,
  FrameSequenceTracker,
  type OwnGrid,
  type SequenceFrame,
  type SequenceVerdict,
} from './frame-sequence-tracker.ts';
export { GridEstimator, type GridPoint } from './grid-estimator.ts';
export { barStartOf, windowIdOf } from './window-id.ts';
