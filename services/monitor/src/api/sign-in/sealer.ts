import type * as z from 'zod';
import { type Secret } from '@whoosh/lifecycle/config';
import { assert } from '@whoosh/stdx';
import { seal, unsealWithAny } from '../../base/seal.ts';

/** Encrypts one kind of value with WHOOSH_SECRET_KEY. */
export class Sealer<Value> {
  readonly #keys: readonly Secret[];
  readonly #context: string;
  readonly #schema: z.ZodType<Value>;

  /** @param keys the current key first */
  constructor(keys: readonly Secret[], context: string, schema: z.ZodType<Value>) {
    this.#keys = keys;
    this.#context = context;
    this.#schema = schema;
  }

  seal(value: Value): Buffer {
    const [key] = this.#keys;
    assert(key !== undefined, 'nobody signs in without a key');
    return seal(JSON.stringify(value), key, this.#context);
  }

  /** Undefined when no key fits. `renewed` is set when only a former key does. */
  open(sealed: Buffer): { readonly value: Value; readonly renewed: Buffer | undefined } | undefined {
    const [key, ...formerKeys] = this.#keys;
    if (key === undefined) return undefined;
    try {
      const { text, isCurrent } = unsealWithAny(sealed, key, formerKeys, this.#context);
      const value = this.#schema.parse(JSON.parse(text));
      return { value, renewed: isCurrent ? undefined : this.seal(value) };
    } catch {
      return undefined;
    }
  }
}
