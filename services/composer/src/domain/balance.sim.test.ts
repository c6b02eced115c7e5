/** Gives 1,000 tasks to agents with different skills, with the same rules as the composer, and measures how fair the result is. */
import { Random } from '@whoosh/stdx';
import { expect, test } from 'vitest';
import { seatWeight } from './balance.ts';
import { decide, type DecisionSettings } from './decide.ts';
import { type CandidateAgent, type TeamRole } from './match.ts';

const TASKS = 1_000;
const MINUTE_MS = 60_000;
/** Between equally capable agents, the most used one gets at most this many times the seats of the least used one. */
const FAIR_RATIO_MAX = 1.1;

const SETTINGS: DecisionSettings = {
  defaultStrategy: 'minimal_viable',
  isComplexityAnalysed: true,
  isRiskAssessed: true,
  threshold: 0.6,
  size: { min: 1, max: 3 },
  hasAlternatives: false,
};
/** More tasks are for TypeScript than for Rust. The risky ones need a reviewer too. */
const TITLES = [
  'Add a button in TypeScript',
  'Rename a class in TypeScript',
  'Security: a password leaks in TypeScript',
  'Add a command in Python',
  'Security: a password leaks in Python',
  'Add a flag in Rust',
];

interface SimulatedAgent {
  readonly id: string;
  readonly capabilities: string[];
  /** It registers before this task. */
  readonly firstTask: number;
  readonly seats: {
    readonly task: number;
    readonly role: TeamRole;
    readonly at: number;
    readonly endsAt: number;
  }[];
  completed: number;
  failed: number;
}

function fleet(sizes: Readonly<Record<string, number>>, firstTask = 0): SimulatedAgent[] {
  return Object.entries(sizes).flatMap(([skill, size]) =>
    Array.from({ length: size }, (_, at) => ({
      id: `${skill}-${firstTask}-${at}`,
      capabilities: [skill, 'testing', 'security'],
      firstTask,
      seats: [],
      completed: 0,
      failed: 0,
    })),
  );
}

function candidate(agent: SimulatedAgent, now: number): CandidateAgent {
  const load = agent.seats.filter(({ endsAt }) => endsAt > now).length;
  const recent: Partial<Record<TeamRole, number>> = {};
  for (const { role, at } of agent.seats) recent[role] = (recent[role] ?? 0) + seatWeight(now - at);
  return {
    agent_id: agent.id,
    capabilities: agent.capabilities,
    status: 'online',
    activity: load > 0 ? 'working' : 'idle',
    load,
    completed: agent.completed,
    failed: agent.failed,
    recent_seats: recent,
    model: null,
  };
}

function simulate(seed: number, agents: readonly SimulatedAgent[]): void {
  const random = new Random(seed);
  let now = 0;
  for (let task = 0; task < TASKS; task += 1) {
    now += random.int(1, 30) * MINUTE_MS;
    const present = agents.filter(({ firstTask }) => firstTask <= task);
    const text = { title: random.pick(TITLES), body: '', labels: [] };
    const { team } = decide(
      {
        teamId: `team-${task}`,
        taskId: `task-${task}`,
        text,
        agents: random.shuffle(present).map((agent) => candidate(agent, now)),
        decidedAt: new Date(now).toISOString(),
      },
      SETTINGS,
    );
    const endsAt = now + random.int(5, 90) * MINUTE_MS;
    const hasFailed = random.chance(0.05);
    for (const { role, agent_id: id } of team.members) {
      const agent = present.find((one) => one.id === id);
      expect(agent, `seed ${seed}: ${text.title} has a suitable ${role}`).toBeDefined();
      agent?.seats.push({ task, role, at: now, endsAt });
      if (agent && hasFailed) agent.failed += 1;
      else if (agent) agent.completed += 1;
    }
  }
}

const count = ({ seats }: SimulatedAgent, role: TeamRole, from = 0): number =>
  seats.filter((seat) => seat.role === role && seat.task >= from).length;

/** The seats of the most used agent, divided by those of the least used one. */
function ratio(agents: readonly SimulatedAgent[], role: TeamRole): number {
  const counts = agents.map((agent) => count(agent, role));
  return Math.max(...counts) / Math.min(...counts);
}

test.each([1, 2])('equally capable agents get nearly the same number of seats (seed %i)', (seed) => {
  const [typescript, python, rust] = [
    fleet({ typescript: 5 }),
    fleet({ python: 3 }),
    fleet({ rust: 2 }),
  ] as const;
  simulate(seed, [...typescript, ...python, ...rust]);
  for (const group of [typescript, python, rust]) {
    expect(ratio(group, 'executor')).toBeLessThanOrEqual(FAIR_RATIO_MAX);
  }
  // No risky task is for Rust, so its agents review only when the others are busy.
  for (const group of [typescript, python]) {
    expect(ratio(group, 'reviewer')).toBeLessThanOrEqual(FAIR_RATIO_MAX);
  }
});

test('an agent that joins later gets its share, and not all tasks until it has caught up', () => {
  const old = fleet({ typescript: 4 });
  const [joined] = fleet({ typescript: 1 }, TASKS / 2);
  const others = fleet({ python: 3, rust: 2 });
  if (joined === undefined) throw new TypeError('the fleet is empty');
  simulate(1, [...old, joined, ...others]);
  const since = (agent: SimulatedAgent) => count(agent, 'executor', TASKS / 2);
  const average = old.reduce((sum, agent) => sum + since(agent), 0) / old.length;
  expect(since(joined) / average).toBeGreaterThan(0.8);
  expect(since(joined) / average).toBeLessThan(1.5);
});

test('an agent that fails more often gets fewer seats, but always some', () => {
  const agents = fleet({ typescript: 5, python: 3, rust: 2 });
  const [unlucky, other] = agents;
  if (unlucky === undefined || other === undefined) throw new TypeError('the fleet is empty');
  unlucky.failed = 20;
  simulate(1, agents);
  const share = count(unlucky, 'executor') / count(other, 'executor');
  expect(share).toBeGreaterThan(0.5);
  expect(share).toBeLessThan(0.9);
});
