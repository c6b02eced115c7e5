/** Decides `when` and `trigger` of Woodpecker and Drone for a change. Filters for paths and repositories count as met. */
import { keysAt, textAt, textsAt, valueAt } from '@whoosh/ecosystems';
import { pathFilter } from '../../../repository/path-filter.ts';
import { holds, type Texts } from './expressions.ts';

/** For each filter, the values of which it must accept one. */
type Run = Readonly<Record<string, readonly string[]>>;
/** Only CI can decide an `expression`. */
type Skip = 'condition' | 'expression' | undefined;

const ANY = { status: ['success'], platform: ['linux/amd64'], target: [''] };
/** The branch of a pull request is its target. A plan does not know the name of the default branch. */
const MAIN = ['main', 'master', 'develop', 'dev', 'trunk'];
const PULL: Run = { ...ANY, event: ['pull_request'], branch: MAIN, ref: ['refs/pull/1/head'] };
const pushTo = (branch: string[]): Run => ({
  ...ANY,
  event: ['push'],
  branch,
  ref: branch.map((it) => `refs/heads/${it}`),
});

/**
 * Says why a pipeline and each of its steps do not run for a change, or after its merge. The merge counts only for what a change does not
 * start. Steps that are reserved for it often deploy, so they count only up to the tests.
 */
export function planRun(
  when: unknown,
  steps: readonly { readonly when: unknown; readonly isTest: boolean }[],
  matrix: Texts,
  isAfterMerge: boolean,
): { skip: Skip; steps: Skip[] } {
  const decide = (runs: readonly Run[]): Skip[] => steps.map((it) => whyNotRun(it.when, runs, matrix));
  const lastTest = (runs: readonly Run[]): number =>
    decide(runs).findLastIndex((skip, at) => skip !== 'condition' && steps[at]?.isTest);
  const [push, merge] = [pushTo(['change']), pushTo(MAIN)];
  const ofChange = [PULL, push].filter((run) => whyNotRun(when, [run], matrix) !== 'condition');
  if (!isAfterMerge) return { skip: whyNotRun(when, ofChange, matrix), steps: decide(ofChange) };
  const end = lastTest([merge]) + 1;
  const isNew = ofChange.length === 0 || (end > 0 && lastTest(ofChange) < 0);
  return {
    skip: isNew ? whyNotRun(when, [merge], matrix) : 'condition',
    steps: [...decide([merge]).slice(0, end), ...decide([push]).slice(end)],
  };
}

/** One condition of a list must hold for one of the runs, with all of its filters. */
function whyNotRun(when: unknown, runs: readonly Run[], matrix: Texts): Skip {
  const fits = (condition: unknown, run: Run): boolean =>
    Object.entries(run).every(([key, values]) =>
      values.some((value) => matches(valueAt(condition, key), value)),
    ) &&
    keysAt(condition, 'matrix').every((key) => String(valueAt(condition, 'matrix', key)) === matrix[key]) &&
    (valueAt(condition, 'cron') === undefined || valueAt(condition, 'event') !== undefined);
  const conditions = [when ?? []].flat(2);
  const results = (conditions.length === 0 ? [{}] : conditions).flatMap((it) =>
    runs.map((run) => fits(it, run) && evaluate(textAt(it, 'evaluate') ?? 'true', run, matrix)),
  );
  return results.includes(true) ? undefined : results.includes(undefined) ? 'expression' : 'condition';
}

function matches(filter: unknown, value: string): boolean {
  const excluded = textsAt(filter, 'exclude').map((pattern) => `!${pattern}`);
  const patterns = [...textsAt(filter), ...textsAt(filter, 'include'), ...excluded];
  return pathFilter(patterns.map((it) => it.replace(/\$\{\w+_REPO_(?:DEFAULT_)?BRANCH\}/, 'main')))(value);
}

/**
 * Rewrites an expression of Woodpecker as one of Actions. An ordinary change has no special message, author or label, and no variable of a manual start. Any other
 * variable of the server makes it invalid, and so undecided.
 */
function evaluate(source: string, { event = [], branch = [] }: Run, matrix: Texts): boolean | undefined {
  if ([...new Set(source.match(/\b[A-Z]+_[A-Z_]+\b/g))].join() === 'CI_PIPELINE_FILES') return true;
  const name = branch.find((it) => source.includes(`"${it}"`)) ?? branch[0];
  const known = {
    CI_PIPELINE_EVENT: event[0],
    CI_COMMIT_BRANCH: name,
    CI_COMMIT_TARGET_BRANCH: name,
    CI_REPO_DEFAULT_BRANCH: name === 'change' ? 'main' : name,
  };
  const expression = source
    .replaceAll(/\bCI_REPO(?:_OWNER|_NAME)? *== *"[^"]*"/g, 'true')
    .replaceAll(/(\w+) (not )?in (\[.*?\])/g, "$2contains(fromJSON('$3'), $1)")
    .replaceAll(/(\w+) (not )?(contains|startsWith|endsWith) ("[^"]*"|'[^']*')/g, '$2$3($1, $4)')
    .replaceAll(/'[^']*'|"([^"]*)"|\b(?:and|or|not|[A-Z][A-Z\d_]*)\b/g, (word, text?: string) => {
      if (text !== undefined) return `'${text.replaceAll("'", "''")}'`;
      const isSet =
        word in known || /^(?!'|CI_)|^CI_COMMIT_(?:MESSAGE|TAG|AUTHOR|SOURCE|PULL_REQUEST_LABELS)/.test(word);
      return { and: '&&', or: '||', not: '!' }[word] ?? (isSet ? `env.${word}` : word);
    });
  return [true, false].find((it) =>
    holds(`${it ? '' : '!'}(${expression})`, { env: { ...matrix, ...known } }),
  );
}
