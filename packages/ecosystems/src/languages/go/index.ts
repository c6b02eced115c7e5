import { SLASH_COMMENTS } from '../conventions.ts';
import { type Language } from '../language.ts';
import { anyOf } from '../patterns.ts';
import { quotedPaths } from '../references.ts';
import { code } from './code.ts';
import { tests } from './tests.ts';

export const go: Language = {
  name: 'Go',
  endings: ['go'],
  files: {
    tests: [[/_test\.go$/, 'cart_test.go']],
    isEnforced: true,
    helpers: [[/^mock_\w+\.go$/, 'mock_store.go']],
  },
  comments: {
    ...SLASH_COMMENTS,
    directives: [[/\/\/(?:go:|export | ?\+build| ?@)/, '//go:embed page.html']],
  },
  literals: anyOf(
    [
      [/\/\/.*|\/\*[^]*?(?:\*\/|$)/, '/* comment */'],
      [/`[^`]*`|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?/, '`two\nlines`'],
    ],
    'g',
  ),
  imports: ({ line }, module) => quotedPaths(line).some((path) => path.endsWith(`/${module}`)),
  importsFolders: true,
  hasBuildConstraints: true,
  tests,
  code,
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
