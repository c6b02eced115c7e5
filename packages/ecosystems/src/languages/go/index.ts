import { type Language } from '../language.ts';
import { quotedPaths } from '../references.ts';

const INDENTED_COMMENT = /(?<=^[ \t]+)\/\/.*(?:\r?\n[ \t]*\/\/.*)*/gm;
/** Go runs an example only when a comment begins with these words, and expects the rest of it. */
const OUTPUT = /^(?:\/\/\s*)+(?:Unordered o|O)utput:([^]*)/;
/** The grammar takes only a type after `new`. As an ordinary call, it takes a value or a name, but no type such as `[]int` or `chan int`. */
const NEW_VALUE =
  /\bnew(?=\()(?!\([\w.*[\]<-]*\b(?:chan|func|struct|interface)\b|\(\**(?:map)?\[[^{"\n]*?\][\w.*]*\))/g;
/** Example: `[T any]` in `func (b Box) Map[T any](f func(int) T)`. */
const METHOD_TYPE_PARAMETERS = /(?<=^func \([^()]*\) \w+)\[(?:[^[\]]|\[[^[\]]*\])*\]/gm;

function mask(text: string): string {
  return text
    .replaceAll(NEW_VALUE, 'New')
    .replaceAll(METHOD_TYPE_PARAMETERS, ({ length }) => ' '.repeat(length));
}

function asVariable(comment: string): string {
  const output = OUTPUT.exec(comment)?.[1];
  if (output === undefined) return comment;
  const lines = output.split(/\n\s*\/\//).map((line) => line.trim());
  return `expected = ${JSON.stringify(lines.join('\n').trim())}${comment.replaceAll(/./g, '')}`;
}

export const go: Language = {
  name: 'Go',
  endings: ['go'],
  files: {
    tests: [[/_test\.go$/, 'cart_test.go']],
    isEnforced: true,
    helpers: [[/^mock_\w+\.go$/, 'mock_store.go']],
  },
  comments: { line: '//', directives: [[/\/\/(?:go:|export | ?\+build| ?@)/, '//go:embed page.html']] },
  grammars: [{ name: 'go', mask }],
  rewrite: (text) => text.replaceAll(INDENTED_COMMENT, asVariable),
  imports: ({ line }, module) => quotedPaths(line).some((path) => path.endsWith(`/${module}`)),
  importsFolders: true,
  hasBuildConstraints: true,
  compileErrors: [[/\.go:\d+:\d+: /, './cart_test.go:3:5: undefined: Total']],
  staticTools: [[/vet|staticcheck|gofmt|go build/, 'go vet ./...']],
  messages: {
    cannotLoad: [[/\[(?:build|setup) failed\]/, 'FAIL shop/cart [build failed]']],
    missingDependency: [
      [/no required module provides package ([^\s'";]+)/, 'no required module provides package a.io/b;'],
      [
        /missing go\.sum entry for module providing package ([^\s'";]+)/,
        'missing go.sum entry for module providing package a.io/b',
      ],
    ],
    notInstalled: [[/\S+ executable file not found/, 'exec: "protoc": executable file not found in $PATH']],
    outOfMemory: [[/runtime: out of memory/, 'fatal error: runtime: out of memory']],
    staticFinding: [[/^vet: /, 'vet: cart.go:3:5: undefined: Total']],
    errorLine: [[/DATA RACE/, 'WARNING: DATA RACE']],
  },
};
