/**
 * Gitea tells a draft by the beginning of its title. An administrator can change the prefixes, and the API does not show them. So the
 * adapter tries the usual ones, learns others from the drafts that it reads, and believes only the field `draft` of a response.
 */

const USUAL_PREFIXES = ['WIP:', '[WIP]', 'Draft:', '[Draft]'];
const DEFAULT_PREFIXES = /^\s*((wip:|\[wip\]:?)\s*)+/i;
/** Everybody can choose the title of a pull request, so only one short word is learned. */
const ANY_PREFIX = /^(\[[\p{L} ]{1,20}\]|\p{L}{1,20}:)\s*/u;

export class DraftPrefixes {
  #candidates: readonly string[] = USUAL_PREFIXES;
  #isConfirmed = false;

  /** The title of a draft with the prefix to try next. It has none when the server has refused them all. */
  mark(title: string): string {
    const [prefix] = this.#candidates;
    return prefix === undefined ? bareTitle(title, false) : `${prefix} ${bareTitle(title, false)}`;
  }

  /** Learns from a title and the server's verdict on it. */
  observe(title: string, isDraft: boolean): void {
    if (!isDraft) {
      const [first] = this.#candidates;
      this.#candidates = this.#candidates.filter((prefix) => !title.startsWith(prefix));
      this.#isConfirmed &&= this.#candidates[0] === first;
      return;
    }
    const prefix = ANY_PREFIX.exec(title)?.[1];
    if (this.#isConfirmed || prefix === undefined) return;
    const usual = USUAL_PREFIXES.find((each) => each.toLowerCase() === prefix.toLowerCase()) ?? prefix;
    this.#candidates = [...new Set([usual, ...this.#candidates])];
    this.#isConfirmed = true;
  }
}

/** For a server that sends no field `draft`. */
export function hasDefaultPrefix(title: string): boolean {
  return DEFAULT_PREFIXES.test(title);
}

export function bareTitle(title: string, isDraft: boolean): string {
  const bare = title.replace(DEFAULT_PREFIXES, '');
  return (isDraft && bare === title ? title.replace(ANY_PREFIX, '') : bare) || title;
}
