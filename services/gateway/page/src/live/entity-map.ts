import { Observable } from './observable.ts';

export interface Entity {
  readonly id: string;
  readonly revision: number;
  readonly updated_at: string;
}

/** Events add entities for as long as a tab is open. */
const ENTITIES_KEPT = 10_000;

/** Entities of one type by id. Keeps only the newest revision of each. */
export class EntityMap<View extends Entity> extends Observable<ReadonlyMap<string, View>> {
  readonly #isOpen: (view: View) => boolean;
  #doubted = new Set<string>();

  /** @param isOpen such an entity stays when the map is full */
  constructor(isOpen: (view: View) => boolean = () => false) {
    super(new Map());
    this.#isOpen = isOpen;
  }

  put(views: readonly View[]): void {
    for (const { id } of views) this.#doubted.delete(id);
    const newer = views.filter((view) => view.revision >= (this.value.get(view.id)?.revision ?? -1));
    if (newer.length === 0) return;
    const all = new Map(this.value);
    for (const view of newer) all.set(view.id, view);
    for (const [id, view] of all) {
      if (all.size <= ENTITIES_KEPT) break;
      if (!this.#isOpen(view)) all.delete(id);
    }
    this.set(all);
  }

  /** After lost events or changed rights: the next {@link putList} forgets what nothing has confirmed since now. */
  doubt(): void {
    this.#doubted = new Set(this.value.keys());
  }

  putList(views: readonly View[]): void {
    this.put(views);
    this.forget(({ id }) => this.#doubted.has(id));
    this.#doubted.clear();
  }

  forget(isGone: (view: View) => boolean): void {
    const kept = [...this.value].filter(([, view]) => !isGone(view));
    if (kept.length < this.value.size) this.set(new Map(kept));
  }

  /** All entities, the last changed first. */
  get newest(): View[] {
    return [...this.value.values()].toSorted((a, b) => (a.updated_at < b.updated_at ? 1 : -1));
  }
}
