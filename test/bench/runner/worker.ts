/** `node worker.ts MODULE ROW…`: measures these rows of the module's `ROWS` one after another, and sends each result to its parent. */
import { inspect } from 'node:util';
import { crashOf, type Result, resultOf } from '../report/result.ts';
import { IS_SHORT, type Row } from '../row.ts';
import { stopSharedSystems } from '../systems/shared-systems.ts';
import { StolenTime } from './stolen-time.ts';

const [module = '', ...names] = process.argv.slice(2);
const { ROWS } = (await import(module)) as { ROWS: readonly Row[] };

for (const row of names.flatMap((wanted) => ROWS.filter(({ name }) => name === wanted))) {
  const result = await measure(row);
  await new Promise((sent) => process.send?.(result, sent));
}
await stopSharedSystems();
process.exit(0);

async function measure(row: Row): Promise<Result> {
  const stolen = new StolenTime();
  const startedMs = performance.now();
  const seconds = () => Math.round((performance.now() - startedMs) / 1_000);
  // The row goes on after an error that nothing awaits, so that it stops its servers.
  const uncaught: string[] = [];
  const note = (cause: unknown) => void uncaught.push(reasonOf(cause));
  process.on('uncaughtException', note);
  try {
    const measured = await row.measure();
    const faults = [...(measured.faults ?? []), ...new Set(uncaught)];
    return {
      ...resultOf(row, { ...measured, faults }, seconds(), !IS_SHORT),
      stolen_percent: stolen.percent,
    };
  } catch (cause) {
    return crashOf(row, reasonOf(cause), seconds());
  } finally {
    process.off('uncaughtException', note);
  }
}

function reasonOf(cause: unknown): string {
  return `crashed: ${inspect(cause)}`;
}
