/** Runs `.ci/run` without its parts: a function replaces `timeout`, and moves the clock of bash instead. */
import { execFile } from 'node:child_process';
import { ROOT } from './repository.ts';

const SECONDS: Readonly<Record<string, number>> = {
  test: 830,
  'test-slow': 2_315,
  'test-page': 285,
  'test-swarm': 1000,
  'test-observability': 350,
  'test-k8s': 150,
  'test-install': 620,
  'test-bench': 700,
};

interface Host {
  readonly args?: readonly string[];
  readonly commit?: string;
  /** How many times longer than usual a part takes. */
  readonly slowness?: (part: string) => number;
  readonly exitCodes?: Readonly<Record<string, number>>;
}

interface SimulatedRun {
  readonly code: number;
  readonly summary: string;
  readonly started: readonly string[];
  readonly seconds: number;
}

export function simulateCi({
  args = [],
  commit = 'a',
  slowness = () => 1,
  exitCodes = {},
}: Host): Promise<SimulatedRun> {
  const cases = Object.entries(SECONDS).map(
    ([part, seconds]) =>
      `${part}) took=${Math.round(seconds * slowness(part))} code=${exitCodes[part] ?? 0} ;;`,
  );
  // After `unset`, SECONDS is an ordinary variable, which the real time does not change.
  const script = `unset SECONDS; SECONDS=0
    git() { if [ "$1" = rev-parse ]; then echo ${commit}; else command git "$@"; fi; }
    timeout() {
      local took code
      case \${4%% *} in ${cases.join(' ')} esac
      if (($2 > 0 && took > $2)); then took=$2 code=124; fi
      echo "ran $4 until $((SECONDS += took))"
      return $code
    }
    source .ci/run`;
  const options = { cwd: ROOT, env: { PATH: process.env['PATH'], CI: 'true' } };
  return new Promise((resolve) => {
    execFile('bash', ['--norc', '-c', script, 'bash', ...args], options, (error, out) => {
      const parts = [...out.matchAll(/^ran (.+) until (\d+)$/gm)];
      resolve({
        code: Number(error?.code ?? 0),
        summary: out.split('All parts\n')[1] ?? '',
        started: parts.map(([, name = '']) => name),
        seconds: Math.max(...parts.map((part) => Number(part[2]))),
      });
    });
  });
}
