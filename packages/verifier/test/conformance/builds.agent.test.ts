/** The build caches with real compilers in the sandbox. `make test` takes Cargo, and `make test-ecosystems` all. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { planEnvironment, readRulesFile, type RulesFile } from '@whoosh/repository-rules';
import { findTestBubblewrap } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { TestRepository } from '../test-repository.ts';
import { openIsolation } from './open-isolation.ts';
import { ALL_SAMPLES } from './samples.ts';

const bubblewrap = await findTestBubblewrap();
const CASES = [
  { name: 'cargo', check: 'cargo test', dependency: /Compiling itoa/, more: {} },
  {
    name: 'go',
    // With this flag, Go could reuse the packages and the test results of another checkout.
    check: 'go build -mod=mod -v github.com/google/uuid && go test -trimpath ./...',
    dependency: /^github.com\/google\/uuid$/m,
    more: { 'go.mod': 'module cart\n\ngo 1.21\n\nrequire github.com/google/uuid v1.6.0\n' },
  },
].slice(0, process.env['TEST_SUITE'] === 'quick' ? 1 : undefined);

test.runIf(bubblewrap).each(CASES)(
  '$name compiles a dependency once, and again a fix that is taken back with the same size and time',
  async ({ name, check, dependency, more }) => {
    const { base, test: tests, fix } = ALL_SAMPLES.find(({ folder }) => folder === `ecosystems/${name}`)!;
    const [source = ''] = Object.keys(fix);
    const files = { ...base, ...tests, ...fix, ...more };
    const rules = readRulesFile(
      JSON.stringify({ checks: [check], setup: 'git ls-files | xargs touch -t 202001010000' }),
    );
    const plan = planEnvironment(rules as RulesFile, {
      paths: Object.keys(files),
      texts: new Map(Object.entries(files)),
    });
    await using shared = await mkdtempDisposable(`${tmpdir()}/whoosh-builds-`);
    await using isolation = await openIsolation(bubblewrap, shared.path);
    await using origin = await TestRepository.create(plan, files, isolation);
    const runOn = async (commit: string) => {
      await using verifier = origin.openVerifier({ timeoutMs: 5 * 60_000 });
      const { outcomes, texts } = await verifier.checks.runOn(
        { commit, checks: plan.checks },
        verifier.background,
      );
      const [text = ''] = texts.values();
      const [outcome] = outcomes.values();
      expect(text).not.toContain('(cached)');
      return { failures: outcome?.inOutput?.failures.length, isCold: dependency.test(text) };
    };
    expect(await runOn(origin.main)).toEqual({ failures: 0, isCold: true });
    expect(await runOn(origin.main)).toEqual({ failures: 0, isCold: false });
    expect(base[source]).toHaveLength(fix[source]!.length);
    expect(await runOn(origin.commit({ [source]: base[source]! }))).toEqual({ failures: 1, isCold: false });
  },
);
