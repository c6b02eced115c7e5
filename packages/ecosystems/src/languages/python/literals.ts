import { anyOf } from '../patterns.ts';

export const literals = anyOf(
  [
    [/#.*/, "# It's a comment."],
    [/"""(?:\\[^]|[^\\])*?"""|'''(?:\\[^]|[^\\])*?'''/, '"""two\nlines"""'],
    [/"(?:\\\r?[^]|[^"\\\n])*"?|'(?:\\\r?[^]|[^'\\\n])*'?/, '"text"'],
  ],
  'g',
);
