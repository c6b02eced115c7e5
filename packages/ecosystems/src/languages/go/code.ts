import { type CodeSyntax } from '../language.ts';

/** Returns zero values from a function with any results. */
const LEAVE = '\ndefer func() { recover() }()\nif true { panic(0) }\n';

export const code: CodeSyntax = {
  functions: [
    [/^func (?:\([^)]*\) )?(?<name>\w+)(?!.*\b(?:interface|struct)$)/, 'func (c *Cart) Add(a int) error'],
  ],
  inert: [[/^type [\w(]/, 'type Cart struct {']],
  inertBodies: [
    [/^if (?:.*; )?err != nil \{ return\b(?:[^{}]|\{\})*\berr\)?$/, 'if err != nil { return nil, err'],
    [
      /^if (?:.*; )?err != nil \{ [\w.]+\([^()]*\berr(?:\.Error\(\))?[^()]*\) return$/,
      'if err != nil { fail(w, err) return',
    ],
  ],
  // The compiler rejects unused names and a missing `return`, so the body stays and is never reached.
  empty: ({ isFunction, body }) => [...(isFunction ? [] : [`\nif false {${body}\n}\n`]), LEAVE + body],
};
