/** The limit for all different lists of files that wait for their windows. It is enough for 10,000 agents with 20 files each. */
export const FILE_LIST_CHARACTERS_MAX = 8_000_000;

/** A repository and its changed paths as one text. Equal lists have equal texts. */
export function writeFileList(repository: string, paths: readonly string[]): string {
  return JSON.stringify([repository, ...paths]);
}

export function readFileList(list: string): {
  readonly repository: string;
  readonly paths: readonly string[];
} {
  const [repository = '', ...paths] = JSON.parse(list) as string[];
  return { repository, paths };
}

/** Stores each list once, because an agent repeats its list in every beat. Its state depends only on the claims that wait. */
export class FileLists {
  readonly #held = new Map<string, { readonly list: string; holders: number }>();
  #characters = 0;

  /** Returns the stored copy, or undefined when there is no room for a new list. */
  hold(list: string): string | undefined {
    const known = this.#held.get(list);
    if (known !== undefined) {
      known.holders += 1;
      return known.list;
    }
    if (this.#characters + list.length > FILE_LIST_CHARACTERS_MAX) return undefined;
    this.#characters += list.length;
    this.#held.set(list, { list, holders: 1 });
    return list;
  }

  release(list: string): void {
    const known = this.#held.get(list);
    if (known === undefined) return;
    known.holders -= 1;
    if (known.holders > 0) return;
    this.#held.delete(list);
    this.#characters -= list.length;
  }
}
