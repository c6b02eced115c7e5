import { type work } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';

/** A head of a pull request that no agent has submitted: a person or the merge queue has pushed it. */
export interface LaterHead {
  readonly commit: string;
  /** When the monitor first saw it. */
  readonly at: Instant;
  /** It only merges the base into the submitted commit. Then proof, review and approval still apply. */
  readonly isBaseMerge: boolean;
  /** Of a run without a model. Undefined while it runs. A run that breaks gives `could_not_run`. */
  readonly checks: readonly work.CheckResult[] | undefined;
}
