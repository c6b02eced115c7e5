/** Plans the faults of the running suite from a seed. */
import { Random } from '@whoosh/stdx';

export const SERVICES = [
  'gateway',
  'monitor',
  'council',
  'composer',
  'orchestrator',
  'reverb',
  'pulse-1',
  'pulse-2',
  'pulse-3',
  'agent-sim',
] as const;
export const NATS_SERVERS = ['nats-1', 'nats-2', 'nats-3'] as const;
const PROCESSES = [...SERVICES, ...NATS_SERVERS, 'postgres'] as const;
export type Victim = (typeof PROCESSES)[number];

/** What can happen to each process: SIGKILL, SIGSTOP with SIGCONT after a while, and a stop by its own signal. */
const PROCESS_FAULTS = ['kill', 'suspend', 'restart'] as const;
/** What happens to the database, the network and the machine. */
export const OTHER_FAULTS = [
  'fail_over',
  'slow_database',
  'database_outage',
  'nats_outage',
  'forgotten_database_connections',
  'forgotten_nats_connections',
  'full_database_disk',
  'full_nats_disk',
  'clock_jump',
  'sleep',
] as const;
export type FaultKind = (typeof PROCESS_FAULTS)[number] | (typeof OTHER_FAULTS)[number];

export interface Fault {
  readonly kind: FaultKind;
  /** Undefined when the fault concerns no single process. */
  readonly victim: Victim | undefined;
  readonly lengthMs: number;
  /** Time without faults after the recovery from this one. */
  readonly pauseMs: number;
}

type Range = readonly [min: number, max: number];
const LENGTHS: Readonly<Record<FaultKind, Range>> = {
  kill: [0, 1_000],
  suspend: [500, 12_000],
  restart: [0, 1_000],
  fail_over: [0, 0],
  slow_database: [5_000, 10_000],
  database_outage: [60_000, 60_000],
  nats_outage: [60_000, 60_000],
  forgotten_database_connections: [0, 0],
  forgotten_nats_connections: [0, 0],
  full_database_disk: [2_000, 8_000],
  full_nats_disk: [2_000, 8_000],
  clock_jump: [5_000, 15_000],
  sleep: [45_000, 65_000],
};
const PAUSE_MS: Range = [500, 4_000];

/** Selects faults by the names of kinds and processes. */
export interface Selection {
  /** Default: all. */
  readonly only?: readonly string[];
  readonly without?: readonly string[];
  /** Default: each selected fault once. A longer plan begins again. */
  readonly count?: number | undefined;
}

/**
 * First each process has one fault, and each other fault happens once, in random order. Then all remaining faults of processes follow.
 * Throws for an unknown name, and when no fault is left.
 */
export function planOf(seed: number, { only = [], without = [], count }: Selection = {}): readonly Fault[] {
  const names = new Set<string>([...PROCESSES, ...PROCESS_FAULTS, ...OTHER_FAULTS]);
  const unknown = [...only, ...without].filter((name) => !names.has(name));
  if (unknown.length > 0)
    throw new Error(`There is no fault or process ${unknown.join(', ')}. Use ${[...names].join(', ')}.`);
  const isNamed = ({ kind, victim }: Fault, list: readonly string[]) =>
    list.includes(kind) || list.includes(victim ?? '');
  const isSelected = (fault: Fault) =>
    (only.length === 0 || isNamed(fault, only)) && !isNamed(fault, without);

  const random = new Random(seed);
  const plan = everyFault(random).filter(isSelected);
  if (plan.length === 0) throw new Error('The selection leaves no fault.');
  while (plan.length < (count ?? 0)) plan.push(...everyFault(random).filter(isSelected));
  return plan.slice(0, count);
}

function everyFault(random: Random): readonly Fault[] {
  const draw = (kind: FaultKind, victim?: Victim): Fault => ({
    kind,
    victim,
    lengthMs: random.int(...LENGTHS[kind]),
    pauseMs: random.int(...PAUSE_MS),
  });
  const ofProcesses = PROCESSES.map((victim) =>
    random.shuffle(PROCESS_FAULTS).map((kind) => draw(kind, victim)),
  );
  const others = OTHER_FAULTS.map((kind) => draw(kind));
  const first = ofProcesses.flatMap((own) => own.slice(0, 1));
  return [
    ...random.shuffle([...first, ...others]),
    ...random.shuffle(ofProcesses.flatMap((own) => own.slice(1))),
  ];
}
