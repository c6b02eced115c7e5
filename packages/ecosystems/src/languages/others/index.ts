import { type Language } from '../language.ts';

/** Languages of which WHOOSH knows little more than the file endings. Their tests are read with the patterns of all languages. */
export const others: readonly Language[] = [
  { name: 'Dart', endings: ['dart'] },
  { name: 'Elixir', endings: ['ex', 'exs'] },
  { name: 'Gherkin', endings: ['feature'] },
  { name: 'Lua', endings: ['lua'] },
  { name: 'Perl', endings: ['pl', 't'] },
  { name: 'Swift', endings: ['swift'] },
  { name: 'Zig', endings: ['zig'] },
];
