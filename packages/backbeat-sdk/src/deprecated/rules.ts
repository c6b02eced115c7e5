/** The deprecated entry point `/rules`. New programs import `@whoosh/beat-rules`. */
import {
  FrameSequenceTracker,
  type OwnGrid,
  type SequenceFrame,
  type SequenceVerdict,
} from '@whoosh/beat-rules';

export {
  barStartOf,
  beatMsOf,
  /** @deprecated Use `checkFence` of `@whoosh/beat-rules`. */
  checkFence as judge,
  /** @deprecated Use `DropReason` of `@whoosh/beat-rules`. */
  type DropReason as Refusal,
  type FencePoint,
  type FenceVerdict,
  GridEstimator,
  type GridPoint,
  phaseAt,
  phaseLengths,
  /** @deprecated Use `SequenceFrame` of `@whoosh/beat-rules`. */
  type SequenceFrame as LineFrame,
  /** @deprecated Use `SequenceVerdict` of `@whoosh/beat-rules`. */
  type SequenceVerdict as LineVerdict,
  windowIdOf,
} from '@whoosh/beat-rules';

/** @deprecated Use `FrameSequenceTracker` of `@whoosh/beat-rules`, and its method `classify`. */
export class Line<Frame extends SequenceFrame> extends FrameSequenceTracker<Frame> {
  judge(frame: Frame, atMs: number, grid: OwnGrid | undefined): SequenceVerdict<Frame> {
    return this.classify(frame, atMs, grid);
  }
}
