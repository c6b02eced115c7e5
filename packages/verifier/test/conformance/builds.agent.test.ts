/** The build caches with real compilers in the sandbox. `make test` takes Cargo, and `make test-ecosystems` all, or none with `ONLY`. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { planRepository } from '@whoosh/environment-plan';
import { readRulesFile, type RulesFile } from '@whoosh/repository-rules';
import { findTestBubblewrap } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { openIsolation } from '@whoosh/workspace/testing';
import { TestRepository } from '@whoosh/workspace/testing';
import { verifierOf } from '../open-verifier.ts';
import { BUILD_CASES } from './build-cases.ts';

const bubblewrap = await findTestBubblewrap();
/** Each file gets the same time in each checkout. */
const SET_TIMES = 'git ls-files | xargs touch -t 202001010000';
const CASES = BUILD_CASES.slice(0, process.env['TEST_SUITE'] === 'quick' ? 1 : undefined);

test.runIf(bubblewrap && !process.env['ONLY']).each(CASES)(
  '$name builds a fix again that is taken back with its time',
  async ({ files, broken, check, coldOutput, replayedOutput, failure }) => {
    const plan = planRepository(
      readRulesFile(JSON.stringify({ checks: [check], setup: SET_TIMES })) as RulesFile,
      {
        paths: Object.keys(files),
        texts: new Map(Object.entries(files)),
      },
      { today: '', isIsolated: false },
    );
    await using shared = await mkdtempDisposable(`${tmpdir()}/whoosh-builds-`);
    await using isolation = await openIsolation(bubblewrap, shared.path);
    await using origin = await TestRepository.create(plan, files, isolation);
    const runOn = async (commit: string, main = origin.main) => {
      await using verifier = verifierOf(origin, {
        timeoutMs: 5 * 60_000,
        defaultBranch: { commit: main, plan },
      });
      const { outcomes, missing } = await verifier.run({
        reason: 'checks',
        commit,
        checks: plan.checks,
      });
      const [outcome] = outcomes.values();
      const text = outcome?.text ?? '';
      expect(missing).toEqual([]);
      if (replayedOutput) expect(text).not.toMatch(replayedOutput);
      return { hasPassed: outcome?.exitCode === 0, isCold: coldOutput.test(text), text };
    };
    expect(await runOn(origin.main)).toMatchObject({ hasPassed: true, isCold: true });
    expect(await runOn(origin.main)).toMatchObject({ hasPassed: true, isCold: false });
    for (const [path, text] of Object.entries(broken)) expect(text).toHaveLength(files[path]!.length);
    expect(await runOn(origin.commit(broken))).toMatchObject({
      hasPassed: false,
      isCold: false,
      text: expect.stringMatching(failure),
    });
    // A newer default branch begins with the old cache, and stores it anew.
    const newer = origin.commit({ ...files, 'NEWS.md': 'New' });
    expect(await runOn(newer, newer)).toMatchObject({ hasPassed: true, isCold: false });
    expect(await runOn(newer, newer)).toMatchObject({ hasPassed: true, isCold: false });
  },
);
