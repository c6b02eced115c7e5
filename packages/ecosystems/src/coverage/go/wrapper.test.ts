import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { goWrapper } from './wrapper.ts';

test.each([
  ['toolchain@v0.0.1-go1.25.0', 'toolchain@v0.0.1-go1.25.0'],
  ['installed', 'machine'],
])('with the GOROOT %s, the tests find the go of %s on the PATH', (root, expected) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'go-wrapper-'));
  const bin = (name: string): string => join(folder.path, name, 'bin');
  const go = `#!/bin/sh\nif [ $1 = env ]; then echo ${join(folder.path, root)}; else command -v go; fi`;
  for (const [name, text] of Object.entries({
    '.': goWrapper(folder.path, ['shop'], true),
    machine: go,
    [root]: go,
  })) {
    mkdirSync(bin(name), { recursive: true });
    writeFileSync(join(bin(name), 'go'), text, { mode: 0o755 });
  }
  const env = { PATH: `${bin('.')}:${bin('machine')}:/bin` };
  expect(execFileSync('go', ['test', './...'], { env, encoding: 'utf8' })).toBe(`${bin(expected)}/go\n`);
});
