import { type Language } from '../language.ts';

export const go: Language = {
  name: 'Go',
  endings: ['go'],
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
