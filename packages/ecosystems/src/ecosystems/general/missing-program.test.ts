import { expect, test } from 'vitest';
import { findMissingProgram } from './missing-program.ts';

test.each([
  [1, 'npm error gyp ERR! stack Error: Could not find any Python installation to use', 'Python'],
  [1, 'npm error gyp ERR! stack Error: not found: make', 'make'],
  [1, 'make: g++: No such file or directory\nmake: *** [a.o] Error 127', 'g++'],
  [1, 'cgo: C compiler "gcc" not found: exec: "gcc": executable file not found in $PATH', 'gcc'],
  [101, 'error: linker `cc` not found', 'cc'],
  [1, "error: command 'gcc' failed: No such file or directory", 'gcc'],
  [1, 'Error: pg_config executable not found.', 'pg_config'],
  [1, 'Error: spawn cmake ENOENT', 'cmake'],
  [127, 'sh: 1: ccache: not found\nbash: line 2: protoc: command not found', 'protoc'],
  [127, '/usr/bin/env: ‘ruby’: No such file or directory', 'ruby'],
  [127, 'sh: 1: ./build.sh: not found', undefined],
  [1, 'sh: 1: ccache: not found\nmain.c:3: error: expected ;', undefined],
  [1, 'Error: spawn ./bin/tool ENOENT', undefined],
])('after the exit code %i, %j lacks %s', (exitCode, output, program) => {
  expect(findMissingProgram(exitCode, output)).toBe(program);
});
