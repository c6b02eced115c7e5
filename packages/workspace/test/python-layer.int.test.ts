import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HOME_LAYERS } from '@whoosh/ecosystems';
import { shellWord } from '@whoosh/stdx';
import { quietLog } from '@whoosh/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { Cache } from '../src/cache/cache.ts';
import { findProgram } from '../src/environment/programs.ts';
import { createHomeLayer } from '../src/environment/home-layer.ts';
import { noSandbox } from '../src/isolation/isolation.ts';

test('a second home gets a working copy of the layer, unless its repository chooses a version', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'whoosh-python-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const python = shellWord(findProgram('python3', process.env['PATH']) ?? 'false');
  const shim = `#!/bin/sh\necho >> ${folder}/starts\nPATH=\${PATH#*:} exec ${python} "$@"\n`;
  writeFileSync(join(folder, 'python3'), shim, { mode: 0o755 });
  const cache = new Cache({ folder, isShared: true, mibMax: 1, log: quietLog() });
  const create = (name: string, file = 'README.md') => {
    const home = join(folder, name);
    mkdirSync(home);
    writeFileSync(join(home, file), '');
    const environment = { PATH: `${folder}:${process.env['PATH']}`, HOME: home };
    return createHomeLayer(
      HOME_LAYERS.find(({ program }) => program === 'python3') ?? expect.unreachable(),
      home,
      {
        isolation: noSandbox(),
        folder: home,
        environment,
        run: folder,
        signal: new AbortController().signal,
      },
      cache,
    );
  };
  const starts = () => readFileSync(join(folder, 'starts'), 'utf8').length;

  const first = await create('first');
  expect(await create('second')).toBe(first);
  expect(starts()).toBe(1);
  rmSync(join(folder, 'first'), { recursive: true });
  const layer = join(folder, 'second/.local');
  const line = `. ${layer}/bin/activate; python3 -c 'import sys; print(sys.prefix)'`;
  expect(execFileSync('sh', ['-c', line], { encoding: 'utf8' })).toBe(`${layer}\n`);

  await create('third', '.tool-versions');
  expect(starts()).toBe(2);
});
