/** Names the changed code that no test runs. Reverts each other hunk, and sees whether a test notices. */
import { type acceptance, type untested } from '@whoosh/contracts';
import { findNeeded } from '../checks/needed-checks.ts';
import { type CommitRun } from '../checks/types.ts';
import { type Verifier } from '../checks/verifier.ts';
import { findChangedCode } from '../coverage/domain/changed-code.ts';
import { measureChange } from '../coverage/measure-change.ts';
import { findTestChecks } from '../proof/domain/cause.ts';
import { chooseNewTests } from '../proof/domain/change/choose-tests.ts';
import { listLikelyChecks } from '../checks/domain/likely-check.ts';
import { commitEdits, type Commits, readChange } from '../proof/read-change.ts';
import { ANY_TEST } from './domain/judge-removal.ts';
import { findParts, findUnrun, type Part, summarise, type Verdict } from './domain/parts.ts';
import { TestSet } from './test-set.ts';

const SUITE_RUNS_MAX = 3;
const LIMIT_MS_MIN = 60_000;
/** Single tests need a control run and a confirmation, which cost more than they save of such a suite. */
const SHORT_SUITE_MS = 15_000;
/** The tests of the change run first only if they need less than this share of the suite's time. */
const OWN_TESTS_SHARE_MAX = 0.75;

/** Without this limit, a large change would end with no confirmed failure. */
const WAITING_REPEATS_MAX = 5;

export interface UntestedRequest extends Commits {
  /** How long the checks have taken on the head. Without it, a first run measures that. */
  readonly suiteMs?: number | undefined;
  /** The run of the checks on the head. */
  readonly run?: CommitRun | undefined;
  /** These acceptance tests belong to the suite. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** The tests of the proof. It has repeated them, so one failure of such a test counts. */
  readonly stable?: readonly string[] | undefined;
  /** Replaces the usual time limit. */
  readonly limitMs?: number | undefined;
}

/** Returns undefined when the change has no part, or no test runs. */
export async function findUntested(
  verifier: Verifier,
  request: UntestedRequest,
): Promise<untested.UntestedChanges | undefined> {
  const { repository, all } = verifier;
  const { base, head, run, suiteMs, order } = request;
  const startMs = performance.now();
  const change = await readChange(verifier, { base, head }, run);
  const code = findChangedCode(change) ?? [];
  const paths = change.files.map(({ path }) => path);
  const needed = await findNeeded(repository, all, head, paths);
  const checks = findTestChecks(needed, run?.outcomes);
  if (findParts(code).length === 0 || checks.length === 0) return undefined;

  let limitMs = LIMIT_MS_MIN;
  const leftMs = (): number => {
    if (suite.testMs === undefined) return Infinity;
    limitMs = request.limitMs ?? Math.max(limitMs, SUITE_RUNS_MAX * suite.usualMs);
    return Math.max(1, startMs + limitMs - performance.now());
  };
  const common = { head, base, among: needed, leftMs };
  const suite: TestSet = new TestSet(verifier, {
    ...common,
    checks,
    order,
    knownMs: suiteMs,
    files: verifier.options.hasCoverage ? code.map(({ path }) => path) : undefined,
    whole: run,
    change,
  });
  if (!(await suite.works())) return undefined;
  const measured = await measureChange(repository, { head, change, code }, await suite.runWhole());
  const unrun = measured.flatMap(findUnrun);
  const parts = findParts(code, unrun);

  const choice =
    parts.length > 0 && (suite.testMs ?? 0) > SHORT_SUITE_MS ? chooseNewTests(change) : undefined;
  const [likely = checks[0]] = listLikelyChecks(checks, choice?.tests ?? []);
  const chosen =
    choice && likely && new TestSet(verifier, { ...common, checks: [likely], only: choice.names });
  const own = (await chosen?.works()) ? chosen : undefined;
  const verdicts = await judgeAll(parts, {
    stable: new Set(request.stable),
    write: (edit) => commitEdits(repository, { base: head, head: base }, edit),
    sets: () =>
      own?.testMs !== undefined && own.testMs < OWN_TESTS_SHARE_MAX * (suite.testMs ?? 0)
        ? [own, suite]
        : [suite],
  });
  return summarise(parts, verdicts, suite.missed, unrun);
}

interface Judging {
  /** The tests whose failure has been repeated, in the proof or for another part. */
  readonly stable: Set<string>;
  /** Returns the commit with this edit. */
  readonly write: (edit: ReadonlyMap<string, string>) => Promise<string>;
  /** The last one is the whole suite. */
  readonly sets: () => readonly TestSet[];
}

/** Only the first run of a part can name it, so failures wait for their repeat. One repeat often confirms several of them. */
async function judgeAll(parts: readonly Part[], judging: Judging): Promise<Map<Part, Verdict>> {
  const verdicts = new Map<Part, Verdict>();
  const repeats: (() => Promise<unknown>)[] = [];
  for (const part of parts) {
    if (!judging.sets()[0]?.fits) break;
    const found = await judgePart(part, judging);
    if (typeof found === 'string') verdicts.set(part, found);
    else repeats.push(async () => verdicts.set(part, await found()));
    if (repeats.length > WAITING_REPEATS_MAX) await repeats.shift()?.();
  }
  for (const repeat of repeats) await repeat();
  return verdicts;
}

/** Returns the repeat when a test has failed that can be flaky. */
async function judgePart(
  part: Part,
  { stable, write, sets }: Judging,
): Promise<Verdict | (() => Promise<Verdict>)> {
  const commit = await write(part.revert());
  const all = sets();
  for (const set of all) {
    const effect = await set.observe(commit, part);
    if (effect === 'broken') break;
    if (effect === 'none' && set !== all.at(-1)) continue;
    if (typeof effect === 'string') return effect === 'none' ? 'not_needed' : effect;
    const failed = new Set(effect);
    if (!failed.isDisjointFrom(stable)) return 'needed';
    return async () => {
      if (!failed.isDisjointFrom(stable)) return 'needed';
      const again = await set.observe(commit, part);
      if (typeof again === 'string') return again === 'not_tried' ? again : 'unknown';
      const repeated = again.filter((name) => failed.has(name));
      for (const name of repeated) if (name !== ANY_TEST) stable.add(name);
      return repeated.length > 0 ? 'needed' : 'unknown';
    };
  }
  return 'unknown';
}
