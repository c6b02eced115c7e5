/** The rules of the build caches, with a shell line in place of a compiler. `conformance/builds.agent.test.ts` has the real ones. */
import { appendFileSync, globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createEnvironment } from '@whoosh/workspace';
import { createChecks } from '../src/checks/checks.ts';
import { RunSlots } from '../src/checks/run-slots.ts';
import { type ResultStore } from '../src/checks/stored-results.ts';
import { type RunRequest } from '../src/checks/types.ts';
import { NO_BACKGROUND, type VerifierOptions, verifyChange } from '../src/verify.ts';
import { checksOf, declared, outputOf, TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from './open-verifier.ts';

/** The check prints the names of the commits that have written its cache. */
const checks = checksOf(['mkdir -p "$GOCACHE" && cat name >> "$GOCACHE/log" && cat "$GOCACHE/log"']);
const create = () => TestRepository.create({ checks }, { 'api/go.mod': '', name: 'main ' });

async function writers(
  origin: TestRepository,
  request: Partial<RunRequest> = {},
  options: Partial<VerifierOptions> = {},
) {
  await using verifier = verifierOf(origin, options);
  const run = await verifier.checks.runOn({ commit: origin.main, checks, ...request }, verifier.background);
  return run.outcomes.get(checks[0]!)?.output.trim();
}

test('only whole checks of the default branch fill the cache, once for each commit', async () => {
  await using origin = await create();
  const commit = origin.commit({ name: 'change ' });
  expect(await writers(origin, { commit })).toBe('change');
  expect(await writers(origin, { only: ['TestOne'] })).toBe('main');
  expect(await writers(origin)).toBe('main');
  expect(await writers(origin)).toBe('main main');
  await using workspace = await origin.open();
  expect(await outputOf(workspace, `echo agent > name; ${checks[0]!.run}`)).toBe('main agent');
  await workspace.saveBuilds();
  expect(await writers(origin, { commit })).toBe('main change');
  origin.main = origin.commit({ name: 'next ' });
  await writers(origin);
  expect(await writers(origin, { commit })).toBe('main next change');
  expect(globSync(`${origin.folder}/cache/build-*/*.tar`)).toHaveLength(1);
});

test('untrusted code, another repository, other commands and other headers begin with nothing', async () => {
  await using origin = await create();
  await writers(origin);
  const plan = { ...origin.plan, setup: declared('true') };
  for (const options of [{ defaultBranch: undefined }, { repositoryKey: 'other' }, { plan }])
    expect(await writers(origin, {}, options)).toBe('main');
  expect(await writers(origin, { commit: origin.commit({ 'include/fee.h': '' }) })).toBe('main');
  expect(await writers(origin)).toBe('main main');
});

test('a damaged cache is dropped and filled again', async () => {
  await using origin = await create();
  await writers(origin);
  appendFileSync(globSync(`${origin.folder}/cache/build-*/*.tar`)[0]!, '\0');
  expect([await writers(origin), await writers(origin), await writers(origin)]).toEqual([
    'main',
    'main',
    'main main',
  ]);
});

test('a stored result of the base saves its run, unless the cache lacks the dependencies of that commit', async () => {
  const install = { ...declared('true'), key: ['lock'] };
  await using origin = await TestRepository.create({ checks, install }, { 'go.mod': '', name: 'main ' });
  const stored = new Map<string, string>();
  const store: ResultStore = {
    read: ({ commit, digest }) => Promise.resolve(stored.get(commit + digest) ?? null),
    write: ({ commit, digest }, result) => Promise.resolve(stored.set(commit + digest, result)),
  };
  /** Returns the output of the base that a round would use. */
  const round = async () => {
    const options = { ...origin.options(),  store, slots: new RunSlots(origin.cache(), 1, true)  };
    await using environment = createEnvironment(options);
    const folders = { checkout: `${options.folder}/checkout`, home: `${options.folder}/home` };
    await options.source.checkOut(folders.checkout, origin.main);
    await environment.open(folders);
    await using own = createChecks({ ...options, environment });
    origin.transcript.length = 0;
    own.prepareBase(origin.main, checks);
    const { outcomes } = await own.onBase(origin.main, checks, NO_BACKGROUND);
    return { hasRun: origin.transcript.length > 0, output: outcomes.get(checks[0]!)?.output.trim() };
  };
  const merge = async (files: Record<string, string>) => {
    const commit = origin.commit(files);
    await writers(origin, { commit, isBase: true }, { store });
    origin.main = commit;
  };
  await writers(origin, { isBase: true }, { store });
  expect(await round()).toEqual({ hasRun: false, output: 'main' });
  await merge({ name: 'fix ' });
  expect(await round()).toEqual({ hasRun: false, output: 'main fix' });
  await merge({ name: 'update ', lock: '2' });
  expect(await round()).toEqual({ hasRun: true, output: 'main update' });
  expect(await round()).toEqual({ hasRun: false, output: 'main update' });
});

test.each([0, 2])(
  'with an empty cache and %i free slots, the change is built after its base',
  async (slots) => {
    await using origin = await TestRepository.create({ checks }, { 'go.mod': '', name: 'main ' });
    const head = origin.commit({ name: 'fix ' });
    await using verifier = verifierOf(origin, { slots: new RunSlots(origin.cache(), slots, true) });
    const found = await verifyChange(verifier, { base: origin.main, head, proof: { title: 'Rename' } });
    expect(found.checks[0]?.output.trim()).toBe('main fix');
  },
);
