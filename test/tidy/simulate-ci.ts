/** Runs `.ci/run` without its parts: a function replaces `timeout`, and moves the clock of bash instead. */
import { execFile } from 'node:child_process';
import { ROOT } from './repository.ts';

const SECONDS: Readonly<Record<string, number>> = {
  test: 830,
  'test-slow': 1_715,
  'test-operations': 600,
  'test-page': 285,
  'test-swarm': 1000,
  'test-compose': 900,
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
  /** The changed files. Without them, the clone has no base. */
  readonly changed?: readonly string[];
  /** The file of a part that passes only when it is repeated. */
  readonly flaky?: Readonly<Record<string, string>>;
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
  changed,
  flaky = {},
}: Host): Promise<SimulatedRun> {
  const cases = Object.entries(SECONDS).map(
    ([part, seconds]) =>
      `${part}) took=${Math.round(seconds * slowness(part))} code=${exitCodes[part] ?? 0} flaky=${flaky[part] ?? ''} ;;`,
  );
  // After `unset`, SECONDS is an ordinary variable, which the real time does not change.
  const script = `unset SECONDS; SECONDS=0
    git() {
      case $1 in
        rev-parse) echo ${commit} ;;
        merge-base) ${changed ? 'echo base' : 'return 128'} ;;
        diff) printf '%s\\n' ${changed?.join(' ') ?? ''} ;;
        *) command git "$@" ;;
      esac
    }
    timeout() {
      local took code flaky
      case \${4%% *} in ${cases.join(' ')} esac
      if (($2 > 0 && took > $2)); then took=$2 code=124; fi
      if [ -n "$flaky" ]; then bash -c 'echo "$0" >>"$TEST_FLAKY_FILE"' "$flaky"; fi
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
