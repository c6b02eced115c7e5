import { type InlineTests } from '../language.ts';

/** Matches from `if (import.meta.vitest) {` to the next `}` at the start of a line. */
const TEST_BLOCK = /^if \(import\.meta\.vitest\) \{\r?\n[^]*?^\}/gm;

const findBlocks = (text: string): string[] => text.match(TEST_BLOCK) ?? [];
const withoutBlocks = (text: string): string => text.replaceAll(TEST_BLOCK, '');

export const inlineTests: InlineTests = {
  split: (text) => ({ tests: findBlocks(text).join('\n'), code: withoutBlocks(text) }),
  graft: (target, source) =>
    findBlocks(source).reduce((text, block) => `${text}\n${block}\n`, withoutBlocks(target)),
};
