/** Decides `when` and `trigger` of Woodpecker and Drone for a change. Filters for paths and repositories count as met. */
import { keysAt, textsAt, valueAt } from '@whoosh/ecosystems';
import { pathFilter } from '../../../repository/path-filter.ts';
import { type Texts } from './expressions.ts';

/** For each filter, the values of which it must accept one. */
export type Run = Readonly<Record<string, readonly string[]>>;

const ANY = { status: ['success'], platform: ['linux/amd64'] };
/** The branch of a pull request is its target. A plan does not know the name of the default branch. */
const MAIN = ['main', 'master', 'develop', 'dev', 'trunk'];
const PULL: Run = { ...ANY, event: ['pull_request'], branch: MAIN, ref: ['refs/pull/1/head'], target: [''] };
const pushTo = (branch: readonly string[]): Run => ({
  ...PULL,
  event: ['push'],
  branch,
  ref: branch.map((it) => `refs/heads/${it}`),
});

/** Returns the runs whose steps count. A pipeline for pushes to the default branch counts too, but no step that is reserved for them. */
export function findRuns(when: unknown, matrix: Texts): { runs: Run[]; isAfterMerge: boolean } {
  const push = pushTo(['change']);
  const runs = [PULL, push].filter((run) => accepts(when, run, matrix));
  const isAfterMerge = runs.length === 0 && accepts(when, pushTo(MAIN), matrix);
  return { runs: isAfterMerge ? [push] : runs, isAfterMerge };
}

/** One condition of a list must hold, with all of its filters. */
export function accepts(when: unknown, run: Run, matrix: Texts): boolean {
  const conditions = [when ?? []].flat();
  const holds = (condition: unknown): boolean =>
    Object.entries(run).every(([key, values]) =>
      values.some((value) => matches(valueAt(condition, key), value)),
    ) &&
    keysAt(condition, 'matrix').every((key) => String(valueAt(condition, 'matrix', key)) === matrix[key]) &&
    (valueAt(condition, 'cron') === undefined || valueAt(condition, 'event') !== undefined);
  return conditions.length === 0 || conditions.some(holds);
}

function matches(filter: unknown, value: string): boolean {
  const excluded = textsAt(filter, 'exclude').map((pattern) => `!${pattern}`);
  const patterns = [...textsAt(filter), ...textsAt(filter, 'include'), ...excluded];
  return pathFilter(patterns.map((it) => it.replace(/\$\{\w+_REPO_(?:DEFAULT_)?BRANCH\}/, 'main')))(value);
}
