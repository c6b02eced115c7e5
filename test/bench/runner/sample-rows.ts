/** Rows for the test of the runner. Each is broken in another way, except the last two. */
import { setTimeout as delay } from 'node:timers/promises';
import { faultsOf, type Measured, type Row } from '../row.ts';

const measured = (figure: number): Measured => ({
  lines: [
    { what: 'a request', figure, unit: 'ms', baseline: { what: 'bare', figure: 10 }, aim: { ratioMax: 1.5 } },
  ],
  figures: { p50_ms: figure },
  baseline: { p50_ms: 10 },
});

const MEASURES: Record<string, () => Promise<Measured> | Measured> = {
  throws: () => Promise.reject(new Error('no | <b>table</b>')),
  exits: () => process.exit(0),
  unawaited: async () => {
    void Promise.reject(new Error('in the background'));
    return await delay(10, measured(12));
  },
  failedRequest: () => ({ ...measured(12), faults: faultsOf({ 'failed writes': 7, 'failed reads': 0 }) }),
  noFigure: () => measured(Number.NaN),
  hangs: () => delay(600_000, measured(12)),
  slow: () => measured(1_234.5),
  fast: () => measured(5),
};

export const ROWS: readonly Row[] = Object.entries(MEASURES).map(([name, measure]) => ({
  name,
  subject: 'api',
  method: 'A sample.',
  measure: async () => await measure(),
}));
