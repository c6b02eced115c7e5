import { type CodeSyntax } from '../language.ts';

export const code: CodeSyntax = {
  headers: [[/^func\b/, 'func Add(a int)error{}']],
  declarations: [[/^(?:import|type)\b|^var (?:_ |[^=]*$)/, 'type Cart struct{}']],
  minor: [
    [/^if \w*[eE]rr!=nil\{|^return\b.*\berr\)*$/, 'return nil,err'],
    [/^[\w.]*(?:Err|Fatal|[fF]ail|panic)\w*\(.*\berr\b/, 'http.Error(w,err.Error(),500)'],
  ],
};
