import { expect, test } from 'vitest';
import { readDeclarations } from './declarations.ts';

const SOURCE = `export const Other = z.object({
  X: flag(true),
});
export const Env = z.object({
  ...natsEnv,
  /**
   * One
   * and two.
   * @example a b
   */
  A: text(),
  B: duration('3s').refine(
    isShort,
  ),
  /** @example c */
  C: text(),
  /** @see services/other/src/config.ts */
  D: text(),
  E: text(),
  /** Three. */
  F: text(),
});
`;

test('a comment describes the settings up to the next description, and each shows its example or its default', () => {
  const shape = { A: { def: { defaultValue: 'x' } }, B: { def: { in: { def: { defaultValue: '3s' } } } } };
  expect(
    readDeclarations(SOURCE, 'Env', shape).map(({ meaning, settings }) => [
      meaning,
      ...settings.map(({ name, value }) => `${name}=${value}`),
    ]),
  ).toEqual([
    ['One and two.', 'A=a b', 'B=3s', 'C=c'],
    ['Three.', 'F='],
  ]);
});

test('a setting without a description is an error', () => {
  expect(() => readDeclarations(SOURCE, 'Other', {})).toThrow('X in Other needs a comment');
});
