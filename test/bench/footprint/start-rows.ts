import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { distribution, IS_SHORT, median, type Row, scaled } from '../row.ts';
import { startWorkingWhoosh } from '../systems/working-whoosh.ts';
import { startServersAlone } from './servers-alone.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const STARTS = scaled(3);
/** The short form installs the packages of one workspace. */
const NPM_CI = [
  'ci',
  '--no-audit',
  '--no-fund',
  ...(IS_SHORT ? ['--workspace', 'packages/hlc-ts', '--omit', 'dev'] : []),
];
const run = promisify(execFile);

async function seconds(work: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await work();
  return Math.round((performance.now() - started) / 100) / 10;
}

export const coldStart: Row = {
  name: 'M3',
  subject: 'footprint',
  method: `\`whoosh up\` starts ${STARTS} times in an installed checkout, on fresh data, until it says that it runs. Gitea runs already. After a change of the code, the first start also compiles it. The baseline starts an empty NATS server and an empty PostgreSQL.`,
  async measure() {
    const samples: number[] = [];
    const alone: number[] = [];
    for (let i = 0; i < STARTS; i++) {
      const whoosh = await startWorkingWhoosh();
      samples.push(whoosh.startMs);
      await whoosh[Symbol.asyncDispose]();
      const before = performance.now();
      await using _servers = await startServersAlone();
      alone.push(performance.now() - before);
    }
    return {
      lines: [
        {
          what: 'first start of `whoosh up`, slowest',
          figure: Math.max(...samples) / 1_000,
          unit: 's',
          baseline: { what: 'servers alone', figure: median(alone) / 1_000 },
          aim: { max: 30 },
        },
      ],
      figures: distribution(samples),
      baseline: distribution(alone),
    };
  },
};

export const install: Row = {
  name: 'M4',
  subject: 'footprint',
  method: "The packages are installed into a fresh clone, with what npm's cache already has.",
  async measure() {
    const directory = await mkdtemp(join(tmpdir(), 'whoosh install-'));
    try {
      const clone = await seconds(() => run('git', ['clone', '--quiet', ROOT, directory]));
      const ci = await seconds(() => run('npm', NPM_CI, { cwd: directory, maxBuffer: 64 * 1024 * 1024 }));
      return {
        lines: [{ what: '`npm ci`', figure: ci, unit: 's', aim: { max: 180 } }],
        figures: { npm_ci_s: ci },
        baseline: { clone_s: clone },
      };
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  },
};
