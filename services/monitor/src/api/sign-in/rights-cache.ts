import { type PersonRights } from './people.ts';

type Read = (
  grantKey: string,
  giteaIds: readonly number[],
  before?: PersonRights,
) => Promise<PersonRights | undefined>;

interface Result {
  readonly rights: PersonRights | undefined;
  readonly giteaIds: ReadonlySet<number>;
  /** When the read began. */
  readonly atMs: number;
}

interface Entry {
  result?: Result;
  reading?: Promise<Result> | undefined;
}

/** With more added repositories than this, a read costs Gitea more, so it happens less often. */
const FEW_REPOSITORIES = 50;
const FACTOR_FOR_MANY = 3;
/** Nobody has asked for a person for this long, so the entry goes. */
const UNUSED_MS = 600_000;

/**
 * Keeps the rights of people for some seconds, and reads them only when somebody asks. Rights that are due are used for one more interval
 * while they are read again, so that a person who keeps working never waits for Gitea. Older rights are never used.
 */
export class RightsCache {
  readonly #entries = new Map<string, Entry>();
  readonly #read: Read;
  readonly #intervalMs: number;
  readonly #nowMs: () => number;

  constructor(read: Read, intervalMs: number, nowMs = () => performance.now()) {
    this.#read = read;
    this.#intervalMs = intervalMs;
    this.#nowMs = nowMs;
  }

  async get(grantKey: string, giteaIds: readonly number[]): Promise<PersonRights | undefined> {
    const entry = this.#entries.getOrInsert(grantKey, {});
    const { result } = entry;
    const dueMs = this.#intervalMs * (giteaIds.length > FEW_REPOSITORIES ? FACTOR_FOR_MANY : 1);
    const isComplete = result !== undefined && giteaIds.every((id) => result.giteaIds.has(id));
    const ageMs = isComplete ? this.#nowMs() - result.atMs : Infinity;
    if (ageMs < dueMs) return result?.rights;
    entry.reading ??= this.#readAgain(grantKey, giteaIds, entry).finally(() => (entry.reading = undefined));
    if (ageMs >= dueMs + this.#intervalMs) return (await entry.reading).rights;
    // The caller who has to wait for the next read gets its error.
    entry.reading.catch(() => undefined);
    return result?.rights;
  }

  /** A new sign-in must not get the result of an earlier one. */
  forget(grantKey: string): void {
    this.#entries.delete(grantKey);
  }

  async #readAgain(grantKey: string, giteaIds: readonly number[], entry: Entry): Promise<Result> {
    const atMs = this.#nowMs();
    for (const [key, other] of this.#entries)
      if (other !== entry && !other.reading && atMs - (other.result?.atMs ?? -Infinity) > UNUSED_MS)
        this.#entries.delete(key);
    const rights = await this.#read(grantKey, giteaIds, entry.result?.rights);
    entry.result = { rights, giteaIds: new Set(giteaIds), atMs };
    // The sessions are deleted. A new one of the same grant, perhaps from another replica, needs a new read.
    if (rights === undefined) this.forget(grantKey);
    return entry.result;
  }
}
