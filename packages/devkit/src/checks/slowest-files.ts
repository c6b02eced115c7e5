/** The part of the summary that says where the time of the tests has gone. */
import { type FileReport } from './test-report.ts';

const SLOWEST_MAX = 10;
const WAITING = 'waiting';

/** Empty when no test has run. */
export function describeTimes(files: readonly FileReport[], count = SLOWEST_MAX): string[] {
  if (files.length === 0) return [];
  const slowest = files.toSorted((a, b) => b.seconds - a.seconds).slice(0, count);
  const row = (cells: readonly string[], name: string) =>
    `${cells.map((cell) => cell.padStart(9)).join('')}  ${name}`;
  const times = (of: readonly FileReport[]) => phasesOf(of).map((seconds) => seconds.toFixed(1));
  const fixtures = Map.groupBy(usesOf(files), ({ name }) => name);
  fixtures.delete(WAITING);
  const starts = [...fixtures].map(
    ([name, uses]) => `${name} ${sum(uses, 'seconds').toFixed(0)} s (${sum(uses, 'count')} ×)`,
  );
  return [
    '',
    'Slowest files, in seconds',
    row(['all', 'starting', 'waiting', 'working'], 'file'),
    ...slowest.map((file) => row(times([file]), file.path)),
    row(times(files), `all ${files.length} files, which run side by side`),
    ...(starts.length === 0 ? [] : [`  Starting: ${starts.join(', ')}`]),
  ];
}

function phasesOf(files: readonly FileReport[]): number[] {
  const { waiting = [], starting = [] } = Object.groupBy(usesOf(files), ({ name }) =>
    name === WAITING ? WAITING : 'starting',
  );
  const [all = 0, started = 0, waited = 0] = [files, starting, waiting].map((each) => sum(each, 'seconds'));
  return [all, started, waited, Math.max(0, all - started - waited)];
}

function usesOf(files: readonly FileReport[]) {
  return files.flatMap(({ timeUse }) => Object.entries(timeUse).map(([name, use]) => ({ name, ...use })));
}

function sum<Key extends string>(items: readonly Readonly<Record<Key, number>>[], key: Key): number {
  return items.reduce((total, item) => total + item[key], 0);
}
