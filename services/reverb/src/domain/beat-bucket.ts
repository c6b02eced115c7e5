import { type ClaimFacts } from './entry.ts';
import { type FileLists } from './file-lists.ts';

/** Different claims of one agent for one beat. Limits the memory per agent and beat. */
const CLAIMS_PER_AGENT_BEAT_MAX = 16;

/** A claim that waits until its window closes. Claims of one agent and beat form a linked list. */
export interface KeptClaim extends Omit<ClaimFacts, 'agent' | 'beat'> {
  readonly storedAtMs: number;
  next: KeptClaim | undefined;
}

export type AddResult = 'added' | 'copy' | 'flood';

/** The claims of one beat by agent, in the order of the stream. */
export class BeatBucket {
  readonly byAgent = new Map<string, KeptClaim>();
  /** One entry for each claim that holds a list. */
  readonly heldLists: string[] = [];
  claims = 0;

  add(facts: ClaimFacts, storedAtMs: number, lists: FileLists): AddResult {
    const first = this.byAgent.get(facts.agent);
    if (first === undefined) {
      this.byAgent.set(facts.agent, this.#keep(facts, storedAtMs, lists));
      this.claims += 1;
      return 'added';
    }
    let last = first;
    let length = 1;
    for (let claim: KeptClaim | undefined = first; claim !== undefined; claim = claim.next) {
      if (claim.hlc === facts.hlc) return 'copy';
      last = claim;
      length += 1;
    }
    if (length > CLAIMS_PER_AGENT_BEAT_MAX) return 'flood';
    last.next = this.#keep(facts, storedAtMs, lists);
    this.claims += 1;
    return 'added';
  }

  #keep(facts: ClaimFacts, storedAtMs: number, lists: FileLists): KeptClaim {
    const claim = kept(facts, storedAtMs);
    const { work } = facts;
    if (work === undefined) return claim;
    if (typeof work.files !== 'string') return { ...claim, work };
    const files = lists.hold(work.files) ?? null;
    if (files !== null) this.heldLists.push(files);
    return { ...claim, work: { ...work, files } };
  }
}

function kept(facts: ClaimFacts, storedAtMs: number): KeptClaim {
  return {
    storedAtMs,
    state: facts.state,
    task: facts.task,
    beatsLeft: facts.beatsLeft,
    isComplete: facts.isComplete,
    hlc: facts.hlc,
    next: undefined,
  };
}
