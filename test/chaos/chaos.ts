/**
 * `make chaos`: the checks that take too long for `make test`. `make chaos PART=nemesis SEED=7` runs one part. Each
 * part is a process of its own and prints how to repeat a failure. The whole fails when a part fails or cannot run here.
 * The parts in virtual time run beside the others, with the lowest priority.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';

interface Part {
  readonly name: string;
  readonly what: string;
  readonly program: string;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** It only computes, so it can use the processor time that the other parts leave. */
  readonly isBackground?: true;
}

const PARTS: readonly Part[] = [
  {
    name: 'simulation',
    what: 'Raft and pulses in virtual time, parameters drawn per seed',
    program: 'backbeat/simulation.ts',
    isBackground: true,
  },
  {
    name: 'fuzz',
    what: 'mutated frames and messages by the million',
    program: 'backbeat/fuzz.ts',
    isBackground: true,
  },
  {
    name: 'nemesis',
    what: 'real pulses, brokers and reverbs under faults, every frame recorded',
    program: 'backbeat/nemesis.ts',
  },
  {
    name: 'crashes',
    what: 'the tests that kill services, with all points of each crash matrix',
    program: '../../packages/devkit/src/check.ts',
    args: ['integration', 'e2e'],
    env: { TEST_SUITE: 'crashes' },
  },
  {
    name: 'main-workflow',
    what: 'both jobs through kill -9 and without the broker',
    program: 'main-workflow-part.ts',
  },
  {
    name: 'upkeep',
    what: 'the four sources of upkeep through kill -9, with the real Renovate',
    program: '../../packages/devkit/src/check.ts',
    args: ['e2e'],
    env: { TESTS: 'upkeep.e2e', UPKEEP_CHAOS: 'true' },
  },
  {
    name: 'suite',
    what: 'all services, three NATS servers and two PostgreSQL servers under faults, while people and clients work',
    program: 'suite/suite.ts',
  },
  {
    name: 'webhooks',
    what: '10,000 changes of issues, with dropped, doubled and reordered deliveries',
    program: 'webhooks/webhooks.ts',
  },
  {
    name: 'mutants',
    what: 'the libraries broken on purpose',
    program: 'backbeat/mutants.ts',
    isBackground: true,
  },
];

const wanted = process.env['PART'] ?? '';
const parts = wanted === '' ? PARTS : PARTS.filter(({ name }) => name === wanted);
if (parts.length === 0) {
  console.error(`no part '${wanted}'; there are ${PARTS.map(({ name }) => name).join(', ')}`);
  process.exit(2);
}
// One seed for all parts, so that one number repeats the whole run.
const seed = process.env['SEED'] ?? String(Date.now() % 1_000_000);
console.log(`SEED=${seed}`);

const isBeside = ({ isBackground }: Part): boolean => isBackground === true && parts.length > 1;
const queues = Map.groupBy(parts, isBeside).values();
const failed = (await Promise.all(queues.map(playInTurn))).flat();
console.log(failed.length === 0 ? `\n${parts.length} parts ok` : `\nfailed: ${failed.join(', ')}`);
process.exit(failed.length === 0 ? 0 : 1);

/** Returns the names of the parts that have failed. */
async function playInTurn(queue: readonly Part[]): Promise<readonly string[]> {
  const names: string[] = [];
  for (const part of queue) {
    const startedAt = performance.now();
    const code = await play(part);
    const seconds = Math.round((performance.now() - startedAt) / 1_000);
    if (code === 0) {
      console.log(`ok   ${part.name} (${seconds} s)`);
      continue;
    }
    console.log(`FAIL ${part.name} (${seconds} s): replay with make chaos PART=${part.name} SEED=${seed}`);
    names.push(part.name);
    if (code === 130) break;
  }
  return names;
}

/** Returns the exit status, 130 after an interrupt. The part is in this process group, so Ctrl-C reaches it too. */
async function play(part: Part): Promise<number> {
  const { name, what, program, args = [], env } = part;
  const file = fileURLToPath(new URL(program, import.meta.url));
  const child = spawn(process.execPath, [file, ...args], {
    stdio: isBeside(part) ? 'pipe' : 'inherit',
    env: { ...process.env, ...env, SEED: seed },
  });
  // A part in the background prints at its end, so that its lines stay together.
  const output: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (chunk: Buffer) => output.push(chunk));
  const heading = `\n${name}: ${what}`;
  if (!isBeside(part)) console.log(heading);
  else if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  let isInterrupted = false;
  const interrupt = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    child.kill(signal);
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  const [code] = (await once(child, 'close')) as [number | null];
  process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  if (isBeside(part)) console.log(`${heading}\n${Buffer.concat(output).toString().trimEnd()}`);
  return isInterrupted ? 130 : (code ?? 1);
}
