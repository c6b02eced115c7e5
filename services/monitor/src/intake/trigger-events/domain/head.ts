/** Which commit a pull request had when somebody asked for work on it. A later push must not take its place. */
import { type Activity } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';

/** Gitea writes a push into the timeline up to this much later. */
const ENTRY_DELAY_MS = 5_000;
/** The monitor waits this long for the entry of a push that has moved the branch already. */
const ENTRY_WAIT_MS = 20_000;

type Push = Extract<Activity, { type: 'pushed' }>;

export interface HeadFacts {
  readonly activity: readonly Activity[];
  readonly openedAt: Instant | null;
  /** The present head, and Gitea's present time. */
  readonly headCommit: string;
  readonly now: Instant;
  /** Only users with write access can push to its branch. */
  readonly isTrusted: boolean;
}

export function headAt(
  triggerEvent: { readonly entry: number; readonly at: Instant },
  facts: HeadFacts,
): { readonly commit: string } | 'pending' | 'unknown' {
  const { headCommit, now, isTrusted } = facts;
  const { opening, pushes } = pushesOf(facts);
  // A push whose entry follows the trigger event closely can have happened before it. Only a trusted push gets the benefit of the doubt.
  const isEarlier = ({ entry, at }: Push): boolean =>
    entry < triggerEvent.entry || (isTrusted && at - triggerEvent.at <= ENTRY_DELAY_MS);
  const firstLater = pushes.findIndex((push) => !isEarlier(push));
  const later = firstLater < 0 ? [] : pushes.slice(firstLater);
  const earlier = [opening, ...pushes.slice(0, pushes.length - later.length)];
  const commit = earlier.findLast((push) => push?.head)?.head ?? undefined;
  const hasMoved = later.some(({ head }) => (head ?? headCommit) !== commit);
  if (commit !== undefined && (hasMoved || commit === headCommit)) return { commit };
  if (!hasMoved && Math.abs(now - triggerEvent.at) < ENTRY_WAIT_MS) return 'pending';
  // Some pushes get no entry, and an imported pull request has none for its commits.
  return isTrusted ? { commit: headCommit } : 'unknown';
}

export function hasPushBetween(
  facts: Pick<HeadFacts, 'activity' | 'openedAt'>,
  a: number,
  b: number,
): boolean {
  return pushesOf(facts).pushes.some(({ entry }) => entry > Math.min(a, b) && entry < Math.max(a, b));
}

/** The entry for the first commits follows those for the labels that the pull request was opened with. */
function pushesOf({ activity, openedAt }: Pick<HeadFacts, 'activity' | 'openedAt'>): {
  opening: Push | undefined;
  pushes: Push[];
} {
  const all = activity.filter((each) => each.type === 'pushed');
  const [first, ...others] = all;
  const isOpening = first?.isForced === false && first.at - (openedAt ?? 0) <= ENTRY_DELAY_MS;
  return isOpening ? { opening: first, pushes: others } : { opening: undefined, pushes: all };
}
