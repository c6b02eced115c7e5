import { type Language } from '../language.ts';

const missingExport = [
  [/Export named '(\w+)' not found/, "Export named 'total' not found in module 'cart.ts'."],
] as const;

/** Bun runs the files of JavaScript with another engine, which has its own words for some errors. */
export const bun: Language = {
  name: 'Bun',
  endings: [],
  messages: {
    cannotLoad: [
      ...missingExport,
      [/Missing 'default' export/, "Missing 'default' export in module 'cart.ts'."],
    ],
    missingExport,
    missingName: [
      ...missingExport,
      [/Can't find variable: (\w+)/, "Can't find variable: total"],
      [
        /undefined is not a constructor \(evaluating 'new [\w.]*?(\w+)[('"]/,
        "undefined is not a constructor (evaluating 'new shop.Cart')",
      ],
    ],
  },
};
