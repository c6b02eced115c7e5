import * as fc from 'fast-check';
import { canonicalJson } from '@whoosh/stdx';
import { describe, expect, test } from 'vitest';
import { changeHolder } from './change-holder.ts';
import { NO_PROFILE_REASON } from './compose.ts';
import { CANDIDATES_MAX, decide, type DecisionSettings, missingOf, recomputeDecision } from './decide.ts';
import { type CandidateAgent } from './match.ts';
import { reasonForNoReviewer, type TeamPreferences } from './review-rule.ts';

const SETTINGS: DecisionSettings = {
  defaultStrategy: 'minimal_viable',
  isComplexityAnalysed: true,
  isRiskAssessed: true,
  threshold: 0.6,
  size: { min: 1, max: 3 },
  hasAlternatives: false,
};

function agent(id: string, capabilities: string[], more: Partial<CandidateAgent> = {}): CandidateAgent {
  return {
    agent_id: id,
    capabilities,
    status: 'online',
    activity: 'idle',
    load: 0,
    completed: 0,
    failed: 0,
    recent_seats: {},
    model: null,
    ...more,
  };
}

const EASY = {
  title: 'Add a CSV export in TypeScript',
  body: 'Rows come from Postgres.',
  labels: ['enhancement'],
};
const RISKY = {
  title: 'Fix the payment crash in production',
  body: 'Security: a password leaks. TypeScript and Postgres.',
  labels: ['bug'],
};
const CREW = [
  agent('ada', ['typescript', 'postgres', 'testing', 'security']),
  agent('bob', ['typescript', 'node', 'testing']),
  agent('cyd', ['postgres', 'security', 'planning', 'typescript']),
  agent('dan', ['cooking']),
];

const decision = (
  text = EASY,
  agents = CREW,
  settings: Partial<DecisionSettings> = {},
  wishes: TeamPreferences = {},
) =>
  decide(
    {
      teamId: '0199a000-0000-7000-8000-000000000001',
      taskId: '0199a000-0000-7000-8000-000000000002',
      text,
      agents,
      wishes,
      decidedAt: '2026-01-01T00:00:00.000Z',
    },
    { ...SETTINGS, ...settings },
  );
const ALONE = { size: { min: 1, max: 1 } };
const seats = (made: ReturnType<typeof decision>) => made.team.members.map((one) => [one.role, one.agent_id]);

describe('another holder of a seat', () => {
  test('is named by a decision that can be computed again', () => {
    const changed = changeHolder(decision(EASY, CREW, ALONE), 'executor', (id) => id === 'bob');
    expect(changed && seats(changed)).toEqual([['executor', 'bob']]);
    expect(changed?.candidates.find(({ chosen }) => chosen)?.agent_id).toBe('bob');
    expect(changed && canonicalJson(recomputeDecision(changed))).toBe(canonicalJson(changed));
  });

  test('must be suitable', () => {
    expect(changeHolder(decision(), 'executor', (id) => id === 'dan')).toBeUndefined();
  });

  test('is a running agent before a profile with the same score', () => {
    const both = [agent('profile:claude', ['*']), agent('whoosh-developer-1', ['*'])];
    expect(seats(decision(EASY, both, ALONE))).toEqual([['executor', 'whoosh-developer-1']]);
  });
});

describe('a team', () => {
  test('for an easy task has the agent with most of the skills, and the best other one as its reviewer', () => {
    expect(seats(decision())).toEqual([
      ['executor', 'ada'],
      ['reviewer', 'bob'],
    ]);
  });

  test('for a risky task has an executor and a reviewer, who may have the same profile', () => {
    const made = decision(RISKY, CREW.slice(0, 1));
    expect(made.analysis).toMatchObject({
      strategy: 'balanced_standard',
      classification: { task_type: 'bug_fix', risk_level: 'critical' },
    });
    expect(seats(made)).toEqual([
      ['executor', 'ada'],
      ['reviewer', 'ada'],
    ]);
  });

  test('accepts a profile for every skill, however many other teams use it', () => {
    const busy = agent('profile:claude', ['*'], { load: 500, failed: 99 });
    const made = decision(RISKY, [busy], { threshold: 0.95 });
    expect(seats(made).map(([, id]) => id)).toEqual(['profile:claude', 'profile:claude']);
  });

  test('waits and names the missing skills when no agent is suitable', () => {
    const made = decision(EASY, [agent('dan', ['cooking'])]);
    expect(seats(made)).toEqual([['executor', null]]);
    expect(made.team.confidence).toBe(0);
    expect(missingOf(made)).toEqual([
      {
        role: 'executor',
        skills: ['data', 'typescript', 'postgres'],
        reason: 'no configured agent has enough of these skills: data, typescript, postgres',
      },
    ]);
  });

  test('for a task without skills takes any agent', () => {
    const text = { title: 'Do the thing', body: '', labels: [] };
    expect(seats(decision(text, [agent('dan', ['cooking'])]))).toEqual([
      ['executor', 'dan'],
      ['reviewer', 'dan'],
    ]);
    expect(missingOf(decision(text, []))[0]?.reason).toBe(NO_PROFILE_REASON);
  });

  test('lets the author review when no agent has the skills of a reviewer', () => {
    const made = decision(EASY, [agent('ada', ['typescript', 'postgres']), agent('dan', ['cooking'])], {
      threshold: 0.67,
    });
    const reviewer = made.team.members[1];
    expect(reviewer).toMatchObject({ role: 'reviewer', agent_id: 'ada' });
    expect(reviewer?.score).toBeLessThan(0.67);
    expect(reviewer?.reasons.at(-1)).toBe('would review its own work, in a new session');
  });

  const cora = agent('cora', ['coordinator']);
  const size = { min: 1, max: 3 };
  test.for([
    { name: 'offers it', text: RISKY, more: [cora], size, coordinators: ['cora'] },
    { name: 'has every skill, but does not offer it', text: RISKY, more: [agent('eve', ['*'])], size },
    { name: 'offers it, but the task is easy', text: EASY, more: [cora], size },
    {
      name: 'offers it, but the team has its maximum size',
      text: RISKY,
      more: [cora],
      size: { min: 1, max: 2 },
    },
  ])('has a coordinator only if an agent $name', ({ text: task, more, coordinators = [], ...limits }) => {
    const made = decision(task, [...CREW, ...more], { ...limits, threshold: 0.3 });
    const chosen = made.team.members.filter(({ role }) => role === 'coordinator');
    expect(chosen.map((one) => one.agent_id)).toEqual(coordinators);
    const workers = [...CREW, ...more.filter((one) => one !== cora)];
    expect(made.team.confidence).toBe(decision(task, workers, { ...limits, threshold: 0.3 }).team.confidence);
  });

  test('finds a coordinator without other skills among very many agents, and with a high threshold', () => {
    const crowd = Array.from({ length: 1_000 }, (_, at) => agent(`a${at}`, ['*']));
    const busy = { ...cora, load: 9, activity: 'working' };
    expect(seats(decision(RISKY, [...crowd, busy], { threshold: 0.9 }))[2]).toEqual(['coordinator', 'cora']);
  });

  test('keeps no empty seat when its coordinator is left out', () => {
    const both = agent('both', ['*', 'coordinator']);
    const made = decision(RISKY, [both, agent('profile:claude', ['*'])]);
    expect(seats(made)).toEqual([
      ['executor', 'both'],
      ['reviewer', 'profile:claude'],
      ['coordinator', 'both'],
    ]);
    const changed = changeHolder(made, 'executor', (id) => id === 'profile:claude');
    expect(changed && seats(changed)).toEqual([
      ['executor', 'profile:claude'],
      ['reviewer', 'profile:claude'],
    ]);
  });

  test('has a size within the configured limits', () => {
    expect(decision(EASY, CREW, { size: { min: 2, max: 3 } }).team.members).toHaveLength(2);
    expect(decision(RISKY, CREW, { size: { min: 1, max: 2 } }).team.members).toHaveLength(2);
  });
});

describe('the reviewer', () => {
  test.for<[string, typeof EASY, TeamPreferences, number, string[], RegExp | null]>([
    ['by default', EASY, {}, 3, ['executor', 'reviewer'], null],
    ['with a team size of one', RISKY, {}, 1, ['executor'], /limited to one/],
    ['with never', RISKY, { review: 'never' }, 3, ['executor'], /review: never/],
    ['with risky, for an easy task', EASY, { review: 'risky' }, 3, ['executor'], /review: risky/],
    ['with risky, for a risky task', RISKY, { review: 'risky' }, 3, ['executor', 'reviewer'], null],
    ['for a fix', EASY, { goal: 'fix' }, 3, ['executor', 'reviewer'], null],
    ['for an answer', RISKY, { goal: 'answer' }, 3, ['executor'], /changes no branch/],
    ['for a suggestion', RISKY, { goal: 'suggestion' }, 3, ['executor'], /changes no branch/],
    ['for a requested review', EASY, { goal: 'review', review: 'never' }, 1, ['reviewer'], null],
  ])('%s', ([, task, wishes, max, roles, reason]) => {
    const size = { min: 1, max };
    const made = decision(task, CREW, { size }, wishes);
    expect(seats(made).map(([role]) => role)).toEqual(roles);
    expect(missingOf(made)).toEqual([]);
    expect(reasonForNoReviewer(made.analysis, wishes, size)).toEqual(reason && expect.stringMatching(reason));
    expect(canonicalJson(recomputeDecision(made))).toBe(canonicalJson(made));
  });

  test('is another profile, also one with a lower score', () => {
    const profiles = [agent('profile:claude', ['*']), agent('profile:codex', ['*'], { load: 9, failed: 9 })];
    expect(seats(decision(EASY, profiles)).map(([, id]) => id)).toEqual(['profile:claude', 'profile:codex']);
  });

  test('stays the author in a decision of an earlier release', () => {
    const { input, ...made } = decision(RISKY);
    const old = recomputeDecision({ ...made, input: { ...input, review: undefined } });
    expect([seats({ ...made, input }), seats(old)].map((team) => team[1]?.[1])).toEqual(['cyd', 'ada']);
  });
});

test('topics that the issue excludes need no skill', () => {
  const excluded = {
    ...EASY,
    body: `${EASY.body}\n\n## Out of scope\n\nKubernetes\n\n## Notes\n\nNo Redis.`,
  };
  const skills = ({ analysis }: ReturnType<typeof decision>) => analysis.skills.map(({ skill }) => skill);
  expect(skills(decision(excluded))).toEqual(skills(decision()));
});

describe('a score', () => {
  test('is lower for an agent that works, has other seats, or failed before', () => {
    const same = ['typescript', 'postgres', 'data'];
    const made = decision(
      EASY,
      [
        agent('busy', same, { activity: 'working' }),
        agent('failed', same, { failed: 3 }),
        agent('free', same),
        agent('loaded', same, { load: 2 }),
      ],
      ALONE,
    );
    const scores = Object.fromEntries(made.candidates.map((one) => [one.agent_id, one.score]));
    expect(scores).toEqual({ free: 0.95, busy: 0.875, failed: 0.92, loaded: 0.85 });
    expect(made.team.members[0]?.agent_id).toBe('free');
  });

  test('names what an agent has and lacks, and why it was rejected', () => {
    const reasons = Object.fromEntries(
      decision(EASY, CREW, ALONE).candidates.map((one) => [one.agent_id, one.reasons]),
    );
    expect(reasons['ada']).toEqual(['has typescript, postgres', 'lacks data']);
    expect(reasons['dan']).toEqual([
      'lacks data, typescript, postgres',
      'rejected: has none of the critical skills',
      'rejected: 0.35 is below 0.6',
    ]);
  });
});

test('the fields of a disabled analysis are null', () => {
  const { classification } = decision(RISKY, CREW, {
    isComplexityAnalysed: false,
    isRiskAssessed: false,
  }).analysis;
  expect(classification).toMatchObject({
    complexity: null,
    estimated_effort_hours: null,
    risk_level: null,
    risk_reasons: [],
  });
});

test('alternatives have another executor, best first', () => {
  expect(decision(EASY, CREW).alternatives).toBeNull();
  const made = decision(EASY, CREW, { hasAlternatives: true });
  const leaders = made.alternatives?.map(({ members }) => members[0]?.agent_id);
  expect(leaders).toEqual(['cyd', 'bob']);
});

const text = fc.record({
  title: fc.constantFrom(EASY.title, RISKY.title, 'Research the XSS issue', 'Speed up Postgres queries', ''),
  body: fc.oneof(fc.string({ maxLength: 300 }), fc.constantFrom(EASY.body, RISKY.body)),
  labels: fc.subarray(['bug', 'enhancement', 'security', 'P1']),
});
const agents = fc.uniqueArray(
  fc.record({
    agent_id: fc.stringMatching(/^[a-z]{1,4}$/),
    capabilities: fc.subarray([
      'typescript',
      'postgres',
      'testing',
      'security',
      'coordinator',
      'node',
      'docs',
    ]),
    status: fc.constant('online'),
    activity: fc.constantFrom('idle', 'working'),
    load: fc.nat(4),
    completed: fc.nat(9),
    failed: fc.nat(9),
    recent_seats: fc.record({ executor: fc.nat(9) }),
    model: fc.constant(null),
  }),
  { selector: (one) => one.agent_id, maxLength: 12 },
);
const settings = fc.record({
  threshold: fc.constantFrom(0.3, 0.6, 0.8),
  hasAlternatives: fc.boolean(),
  size: fc.constantFrom({ min: 1, max: 3 }, { min: 2, max: 3 }, { min: 1, max: 1 }),
});

test('the same task and agents, in any order, give the same decision byte for byte', async () => {
  await fc.assert(
    fc.property(
      text,
      agents,
      settings,
      fc.iterator(fc.nat(), { minLength: Infinity }),
      (task, crew, chosen, keys) => {
        const shuffled = crew
          .map((one) => ({ one, key: keys.next().value ?? 0 }))
          .toSorted((a, b) => a.key - b.key)
          .map(({ one }) => one);
        expect(JSON.stringify(decision(task, shuffled, chosen))).toBe(
          JSON.stringify(decision(task, crew, chosen)),
        );
      },
    ),
  );
});

test('computing a stored decision again gives the same bytes', async () => {
  await fc.assert(
    fc.property(text, agents, settings, (task, crew, chosen) => {
      const made = decision(task, crew, chosen);
      const stored = JSON.parse(canonicalJson(made)) as typeof made;
      expect(canonicalJson(recomputeDecision(stored))).toBe(canonicalJson(made));
    }),
  );
});

test('any agents and settings give a valid team', async () => {
  await fc.assert(
    fc.property(text, agents, settings, (task, crew, chosen) => {
      const made = decision(task, crew, chosen);
      expect(made.team.members.length).toBeGreaterThanOrEqual(Math.min(chosen.size.min, chosen.size.max));
      expect(made.team.members.length).toBeLessThanOrEqual(chosen.size.max);
      const workers = made.candidates.filter(({ role }) => role !== 'coordinator');
      const seatsWithWork = made.team.members.filter(({ role }) => role !== 'coordinator');
      expect(workers.length).toBe(seatsWithWork.length * made.input.agents.length);
      for (const one of workers) {
        expect(one.score).toBeGreaterThanOrEqual(0);
        expect(one.score).toBeLessThanOrEqual(1);
        if (one.chosen) expect(one.qualified).toBe(true);
        const isAuthor = one.role === 'reviewer' && one.agent_id === made.team.members[0]?.agent_id;
        if (one.qualified && !isAuthor) expect(one.score).toBeGreaterThanOrEqual(chosen.threshold);
      }
      const coordinator = made.team.members.find(({ role }) => role === 'coordinator');
      expect(coordinator?.agent_id).not.toBeNull();
      const hasReviewer = made.team.members.some(
        ({ role, agent_id: id }) => role === 'reviewer' && id !== null,
      );
      if (missingOf(made).length === 0) expect(hasReviewer).toBe(chosen.size.max > 1);
      // The first seat is empty only if no agent is suitable.
      const executor = made.team.members[0];
      if (executor?.agent_id === null) {
        expect(made.candidates.some((one) => one.role === 'executor' && one.qualified)).toBe(false);
      }
    }),
  );
});

test('scores only the most suitable of very many agents', () => {
  const crowd = Array.from({ length: 1_000 }, (_, at) => agent(`a${at}`, at === 777 ? ['typescript'] : []));
  const made = decision(EASY, crowd);
  expect(made.input.agents).toHaveLength(CANDIDATES_MAX);
  expect(made.input.agents[0]?.agent_id).toBe('a777');
});

describe('the built-in script', () => {
  const script = agent('profile:a-script', ['*'], { is_builtin: true });
  const chosen = { ...script, is_default: true } as const;
  const real = agent('profile:real', ['*']);
  const running = agent('ada', ['*'], { completed: 99 });

  test.each<[string, CandidateAgent[], TeamPreferences, CandidateAgent[]]>([
    ['reviews its own change when it is alone', [script], {}, [script, script]],
    ['gets no seat beside a real profile', [script, real], {}, [real, real]],
    ['writes the change when it is the default', [chosen, real], {}, [script, real]],
    ["reviews no person's change", [chosen, real], { goal: 'review' }, [real]],
    ['tries no product', [chosen, real], { goal: 'answer' }, [real]],
    ['reviews no running agent', [{ ...script, load: 9 }, running], {}, [running, running]],
  ])('%s', (_name, agents, wishes, seated) => {
    const made = decision(EASY, agents, {}, wishes);
    expect(made.team.members.map((one) => one.agent_id)).toEqual(seated.map((one) => one.agent_id));
    expect(recomputeDecision(made)).toEqual(made);
  });
});
