/**
 * Loaded into pulse by the benchmark only. It removes the reservation of beat indices. Then only the leader's lease
 * fences a beat, and the next index is one above the last received beat.
 */
import { registerHooks } from 'node:module';

const CHANGES: readonly (readonly [from: RegExp, to: string])[] = [
  [/return \(\s*reserved !== null &&[^;]*\);/, 'return reserved !== undefined && index >= 0;'],
  [
    /const free = nextFreeIndex\(this\.#schedule\);/,
    'const free = Math.max(nextFreeIndex(this.#schedule), this.#publisher.expected);',
  ],
];

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.endsWith('/services/pulse/src/domain/beat-publisher.ts')) return loaded;
    let source =
      typeof loaded.source === 'string'
        ? loaded.source
        : new TextDecoder().decode(loaded.source ?? undefined);
    for (const [from, to] of CHANGES) {
      if (!from.test(source)) throw new Error('beat-publisher.ts has changed: its reservation is not found');
      source = source.replace(from, to);
    }
    return { ...loaded, source };
  },
});
