/** Runs `.ci/run` without its parts: a function replaces `timeout`, and moves the clock of bash instead. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './repository.ts';

const SCRIPT = readFileSync(join(ROOT, '.ci/run'), 'utf8');
/** The usual time of each part. */
const SECONDS = [
  ['test', Number(/^TEST_SECONDS=(\d+)/m.exec(SCRIPT)?.[1])] as const,
  ...SCRIPT.matchAll(/'(\d+) (test-[\w-]+)'/g).map(
    ([, seconds, part = '']) => [part, Number(seconds)] as const,
  ),
];

interface Host {
  readonly args?: readonly string[];
  /** How many times longer than usual a part takes. */
  readonly slowness?: (part: string) => number;
  readonly exitCodes?: Readonly<Record<string, number>>;
  /** The parts that the change can affect. Without them, the selection fails. */
  readonly affected?: readonly string[];
  /** The file of a part that passes only when it is repeated. */
  readonly flaky?: Readonly<Record<string, string>>;
}

interface SimulatedRun {
  readonly code: number;
  /** What is repeated before the summary. */
  readonly errors: string;
  readonly summary: string;
  readonly started: readonly string[];
  readonly seconds: number;
}

export function simulateCi({
  args = [],
  slowness = () => 1,
  exitCodes = {},
  affected,
  flaky = {},
}: Host): Promise<SimulatedRun> {
  const cases = SECONDS.map(
    ([part, seconds]) =>
      `${part}) took=${Math.round(seconds * slowness(part))} code=${exitCodes[part] ?? 0} flaky=${flaky[part] ?? ''} ;;`,
  );
  const counts = SECONDS.map(([part]) => `'${part} ${affected?.includes(part) ? 10 : 0}'`);
  // After `unset`, SECONDS is an ordinary variable, which the real time does not change.
  const script = `unset SECONDS; SECONDS=0
    timeout() {
      local took code flaky
      case $4 in affected) ${affected ? `printf '%s\\n' ${counts.join(' ')}; return` : 'return 1'} ;; ${cases.join(' ')} esac
      if (($2 > 0 && took > $2)); then took=$2 code=124; fi
      if [ -n "$flaky" ]; then bash -c 'echo "$0" >>"$TEST_FLAKY_FILE"' "$flaky"; fi
      if ((code == 1)); then echo "AssertionError: in $4" >&2; seq 1000; fi
      echo "ran $4 until $((SECONDS += took))"
      return $code
    }
    source .ci/run`;
  const options = { cwd: ROOT, env: { PATH: process.env['PATH'], CI: 'true' } };
  return new Promise((resolve) => {
    execFile('bash', ['--norc', '-c', script, 'bash', ...args], options, (error, out) => {
      const [all = '', summary = ''] = out.split('All parts\n');
      const [log = '', ...errors] = all.split(/(?=The last errors of)/);
      const parts = [...log.matchAll(/^ran (.+) until (\d+)$/gm)];
      resolve({
        code: Number(error?.code ?? 0),
        errors: errors.join(''),
        summary,
        started: parts.map(([, name = '']) => name),
        seconds: Math.max(...parts.map((part) => Number(part[2]))),
      });
    });
  });
}
