import { type Modules } from '../language.ts';

export const modules: Modules = {
  // Both `src/cart.rs` and `src/cart/mod.rs` are declared by `mod cart;`.
  moduleName: (path) => /(\w+)(?:\/mod)?\.rs$/.exec(path)?.[1] ?? '',
  findDeclared: (text) => [...text.matchAll(/\bmod (\w+);/g)].map(([, name = '']) => name),
  declareForTests: (name) => `#[cfg(test)]\nmod ${name};`,
  // Such a file says `#![cfg(test)]`, or it has `#[test]` and `use super::…` at its top level, and offers nothing.
  hasOnlyTests: (text) =>
    /^#!\[cfg\(test\)\]/m.test(text) ||
    (/^#\[(?:\w+::)*test\b/m.test(text) &&
      /^use (?:super|crate)::/m.test(text) &&
      !/^(?:pub|impl)\b/m.test(text)),
};
