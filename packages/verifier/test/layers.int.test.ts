/** Large installs and build caches as layers, in a real sandbox. */
import { appendFileSync, globSync, readFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findTestBubblewrap, quietLog } from '@whoosh/testkit';
import { describe, expect, test } from 'vitest';
import { machineSandbox, SandboxSettings } from '@whoosh/workspace';
import { type SandboxBackend, sandboxIsolation, TemporaryFolders } from '@whoosh/workspace/isolation';
import { checksOf, declared, outputOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from './open-verifier.ts';

const bubblewrap = await findTestBubblewrap();
const LARGE = 'head -c 9000000 /dev/zero';
const INSTALL = `mkdir -p deps/a && ${LARGE} > deps/large && echo installed > deps/a/file && echo "$PWD" > deps/path && echo installed >> ~/.gradle/gradle.properties`;
const HOW = `if grep -q '^overlay /run/' /proc/self/mounts; then echo mounted; else echo copied; fi`;
const SHOW = `${HOW}; cat deps/a/file; test "$(cat deps/path)" = "$PWD" && tail -1 ~/.gradle/gradle.properties`;

async function open(changed: (backend: SandboxBackend) => Partial<SandboxBackend> = () => ({})) {
  await using resources = new AsyncDisposableStack();
  // The files of a layer's sandbox must be on the file system of the checkouts.
  const { path } = resources.use(await mkdtempDisposable(join(tmpdir(), 'whoosh-layers-')));
  const settings = SandboxSettings.parse({ WHOOSH_SANDBOX_PROGRAM: bubblewrap });
  const real = machineSandbox({ settings, privateFolders: [], log: quietLog() });
  const isolation = resources.use(
    sandboxIsolation(
      {
        backend: { ...real, ...changed(real) },
        temporaryFolder: path,
        readable: new Set(),
        ports: new Set(),
      },
      new TemporaryFolders(),
    ),
  );
  const plan = { install: { ...declared(INSTALL), key: [] }, checks: checksOf(['true']) };
  const origin = resources.use(await TestRepository.create(plan, { 'go.mod': '' }, isolation));
  const run = async (line: string, commit = origin.main) => {
    await using verifier = verifierOf(origin);
    const checks = checksOf([line]);
    const { outcomes } = await verifier.run({ reason: 'checks', among: checks, commit, checks });
    return [...outcomes.values()][0]?.output.trim().split('\n');
  };
  // Some machines refuse overlayfs. There, the same must hold for a copy.
  const how = (await real.canMountLayers?.(path)) ? 'mounted' : 'copied';
  const owned = resources.move();
  return { origin, run, how, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

describe.skipIf(bubblewrap === undefined)('a large install', () => {
  test('is mounted for checks, and what a run changes or a commit tracks reaches no other run', async () => {
    await using on = await open();
    const change = 'echo changed > deps/a/file; mv deps/a deps/b && rm deps/large && ls deps';
    expect(await on.run(`${SHOW}; ${change}`)).toEqual([on.how, 'installed', 'installed', 'b', 'path']);
    const tracking = on.origin.commit({ 'deps/a/file': 'tracked\n' });
    expect(await on.run(SHOW, tracking)).toEqual([on.how, 'tracked', 'installed']);
    expect(await on.run(SHOW)).toEqual([on.how, 'installed', 'installed']);
  });

  test('is copied for an agent, with the paths of its checkout', async () => {
    await using on = await open();
    await using workspace = await on.origin.open();
    expect(await outputOf(workspace, SHOW)).toBe('copied\ninstalled\ninstalled');
    expect(readFileSync(join(workspace.checkout, 'deps/path'), 'utf8').trim()).toBe(workspace.checkout);
  });

  test('lies below a build cache, and both are made again after a damage', async () => {
    await using on = await open();
    await on.run(`mkdir -p "$GOCACHE" && ${LARGE} > "$GOCACHE/large" && echo built > "$GOCACHE/file"`);
    const both = () => on.run(`${SHOW}; cat "$GOCACHE/file"`);
    expect(await both()).toEqual([on.how, 'installed', 'installed', 'built']);
    const files = globSync(
      `${on.origin.folder}/cache/{install,unpacked}-*/files/{checkout/deps/a,home/.cache/go-build}/file`,
    );
    expect(files).toHaveLength(on.how === 'mounted' ? 2 : 0);
    for (const file of files) appendFileSync(file, 'damaged\n');
    expect(await both()).toEqual([on.how, 'installed', 'installed', 'built']);
  });

  test('is copied when the system refuses the mount', async () => {
    await using on = await open((real) => ({
      canMountLayers: () => Promise.resolve(true),
      start: (files) => real.start({ ...files, layers: files.layers.map((layer) => `${layer}-missing`) }),
    }));
    expect(await on.run(SHOW)).toEqual(['copied', 'installed', 'installed']);
  });
});
