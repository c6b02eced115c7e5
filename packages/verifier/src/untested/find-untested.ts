/** Takes each part of a change back, and sees whether a test notices. */
import { type acceptance, untested } from '@whoosh/contracts';
import { findNeeded } from '../checks/needed-checks.ts';
import { type CommitRun, type Verifier } from '../checks/types.ts';
import { findTestChecks } from '../proof/domain/cause.ts';
import { chooseNewTests } from '../proof/domain/change/choose-tests.ts';
import { findLikelyCheck } from '../proof/domain/change/likely-check.ts';
import { commitEdits, type Commits, readChange } from '../proof/read-change.ts';
import { countParts, type Edit, findParts, type Part } from './domain/parts.ts';
import { TestSet } from './test-set.ts';

const SUITE_RUNS_MAX = 3;
const LIMIT_MS_MIN = 60_000;
/** Beside the checkout, single tests save nothing of such a suite. */
const SHORT_SUITE_MS = 2_000;
/** The tests of the change run first only if they need less than this share of the suite's time. */
const OWN_TESTS_SHARE_MAX = 0.75;

export interface UntestedRequest extends Commits {
  /** How long the checks have taken on the head. Without it, a first run measures that. */
  readonly suiteMs?: number | undefined;
  /** The run of the checks on the head. */
  readonly run?: CommitRun | undefined;
  /** These acceptance tests belong to the suite. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** Replaces the usual time limit. */
  readonly limitMs?: number | undefined;
}

type Verdict = Exclude<keyof untested.UntestedChanges, 'places'>;

/** Returns undefined when the change has no part, or no test runs. */
export async function findUntested(
  verifier: Verifier,
  request: UntestedRequest,
): Promise<untested.UntestedChanges | undefined> {
  const { repository, all } = verifier;
  const { base, head, run, suiteMs, order } = request;
  const startMs = performance.now();
  const change = await readChange(repository, request, {
    lines: all.map((check) => check.run),
    areNew: false,
    head: run,
  });
  const parts = findParts(change);
  const needed = await findNeeded(
    repository,
    all,
    head,
    change.files.map(({ path }) => path),
  );
  const checks = findTestChecks(needed, run?.outcomes);
  if (parts.length === 0 || checks.length === 0) return undefined;

  let limitMs = Infinity;
  const common = { head, leftMs: () => Math.max(1, startMs + limitMs - performance.now()) };
  const narrowed = { ...verifier, all: needed };
  const suite = new TestSet(narrowed, { ...common, checks, order, knownMs: suiteMs, whole: run });
  if ((suiteMs === undefined || run) && !(await suite.works())) return undefined;
  limitMs = request.limitMs ?? Math.max(LIMIT_MS_MIN, SUITE_RUNS_MAX * (suite.usualMs ?? 0));

  const choice = (suite.usualMs ?? 0) > SHORT_SUITE_MS ? chooseNewTests(change) : undefined;
  const likely =
    choice &&
    findLikelyCheck(
      checks,
      choice.tests.map(({ path }) => path),
    );
  const chosen = likely && new TestSet(narrowed, { ...common, checks: [likely], only: choice.names });
  const own = (await chosen?.works()) ? chosen : undefined;
  return await judgeAll(parts, (part) => {
    const isFaster = own?.usualMs !== undefined && own.usualMs < OWN_TESTS_SHARE_MAX * (suite.usualMs ?? 0);
    if (common.leftMs() <= (own?.usualMs ?? 1)) return Promise.resolve('not_tried');
    return judgePart(part, isFaster ? [own, suite] : [suite], (edit) =>
      commitEdits(repository, { base: head, head: base }, edit),
    );
  });
}

/** Tries the largest parts first, and then what is in them. */
async function judgeAll(
  parts: readonly Part[],
  judge: (part: Part) => Promise<Verdict>,
): Promise<untested.UntestedChanges> {
  const bySize = (one: Part, other: Part): number => other.size - one.size;
  const counts = { needed: 0, not_needed: 0, unknown: 0, not_tried: 0 };
  const named: Part[] = [];
  const queue = parts.toSorted(bySize);
  for (const part of queue) {
    const verdict = await judge(part);
    counts[verdict] += verdict === 'not_tried' ? countParts([part]) : 1;
    if (verdict === 'not_needed') named.push(part);
    else if (verdict !== 'not_tried') queue.push(...part.inner);
  }
  return {
    ...counts,
    places: named
      .toSorted(bySize)
      .slice(0, untested.PLACES_MAX)
      .map(({ place }) => place),
  };
}

/** @param sets the last one is the whole suite */
async function judgePart(
  part: Part,
  sets: readonly TestSet[],
  write: (edit: Edit) => Promise<string>,
): Promise<Verdict> {
  for (const edit of part.edits()) {
    const commit = await write(edit);
    let effect: Awaited<ReturnType<TestSet['try']>> = 'none';
    for (const set of sets) if (effect === 'none') effect = await set.try(commit, part);
    if (effect === 'none') return 'not_needed';
    if (effect !== 'broken') return typeof effect === 'string' ? effect : 'needed';
  }
  return 'unknown';
}
