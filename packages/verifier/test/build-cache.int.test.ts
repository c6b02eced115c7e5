/** The rules of the build caches, with a shell line in place of a compiler. `conformance/builds.agent.test.ts` has the real ones. */
import { appendFileSync, globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type RunRequest } from '../src/checks/types.ts';
import { type VerifierOptions } from '../src/verify.ts';
import { checksOf, declared, outputOf, TestRepository } from './test-repository.ts';

/** The check prints the names of the commits that have written its cache. */
const checks = checksOf(['mkdir -p "$GOCACHE" && cat name >> "$GOCACHE/log" && cat "$GOCACHE/log"']);
const create = () => TestRepository.create({ checks }, { 'api/go.mod': '', name: 'main ' });

async function writers(
  origin: TestRepository,
  request: Partial<RunRequest> = {},
  options: Partial<VerifierOptions> = {},
) {
  await using verifier = origin.openVerifier(options);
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
