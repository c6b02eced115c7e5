/** A `Map` that drops its oldest key when it has too many. Setting a key again does not make it newer, but `renew` does. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override set(key: Key, value: Value): this {
    return dropOldest(super.set(key, value), this.#sizeMax);
  }

  renew(key: Key, value: Value): this {
    this.delete(key);
    return this.set(key, value);
  }

  // The inherited methods would insert without calling `set`.
  override getOrInsert(key: Key, value: Value): Value {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: Key, compute: (key: Key) => Value): Value {
    const value = super.getOrInsertComputed(key, compute);
    dropOldest(this, this.#sizeMax);
    return value;
  }
}

/** A `Set` that drops its oldest item when it has too many. */
export class BoundedSet<Item> extends Set<Item> {
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override add(item: Item): this {
    return dropOldest(super.add(item), this.#sizeMax);
  }
}

function dropOldest<Keys extends Map<unknown, unknown> | Set<unknown>>(keys: Keys, sizeMax: number): Keys {
  if (keys.size > sizeMax) keys.delete(keys.keys().next().value);
  return keys;
}
