import { anyOf } from '../patterns.ts';

export const literals = anyOf(
  [
    [/\/\/.*|\/\*(?:\/\*[^]*?(?:\*\/|$)|[^])*?(?:\*\/|$)/, '/* comment /* with one level inside */ */'],
    [/\b[bc]?r(?<hashes>#*)"[^]*?(?:"\k<hashes>|$)/, 'r#"raw "text""#'],
    [/"(?:\\[^]|[^"\\])*"?/, '"two\nlines"'],
    [/'(?:\\(?:u\{\w+\}|x\w\w|.)|[^'\\])'/, "'{'"],
  ],
  'gu',
);
