import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';

/**
 * The points of a crash matrix for this run, in their order: all in `make chaos`, and otherwise `count` of them. The hash of the commit
 * chooses, so a failure can be repeated, and each point has its turn within some commits.
 */
export function crashPoints<Point>(all: readonly Point[], count: number): Point[] {
  return process.env['TEST_SUITE'] === 'crashes' ? [...all] : choosePoints(all, count, currentCommit());
}

export function choosePoints<Point>(all: readonly Point[], count: number, commit: string): Point[] {
  const rank = (index: number) => hash('sha256', `${commit} ${index}`);
  const chosen = [...all.keys()].toSorted((a, b) => rank(a).localeCompare(rank(b))).slice(0, count);
  return all.filter((_, index) => chosen.includes(index));
}

function currentCommit(): string {
  return execFileSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
}
