import { agentView, councilView, deploymentView, taskView, teamView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { Api } from '../../live/api.ts';
import { LiveData, type Task, type Team } from '../../live/live-data.ts';
import { type ReceivedBeat } from '../../live/received-beats.ts';
import { attentionOf, URGENCIES } from './attention.ts';

const AT = '2026-01-01T00:00:00.000Z';
const NOW_MS = Date.parse(AT) + 60_000;

function emptySystem(): LiveData {
  const nothing = () => {};
  return new LiveData(new Api('token', nothing), nothing);
}

function withWork(task: Partial<Task>, team: Partial<Team> = {}): LiveData {
  const live = emptySystem();
  const composed = teamView(team);
  live.teams.put([composed]);
  live.tasks.put([taskView({ number: 7, title: 'Fix it', assigned_team_id: composed.id, ...task })]);
  return live;
}

const PULL = { number: 8, url: 'http://gitea/8', state: 'open', checks: 'none' } as const;
const result = (outcome: 'question' | 'no_change' | 'failed') => ({
  result: { round: 1, outcome, reason: null, feedback: 0 },
});

test('nothing needs a person in an empty system', () => {
  expect(attentionOf(emptySystem(), NOW_MS)).toEqual([]);
});

test.each<[string, LiveData, object | undefined]>([
  ['a team that works', withWork({}, { status: 'working' }), undefined],
  [
    'a team without a suitable agent',
    withWork(
      {},
      { status: 'waiting', missing: [{ role: 'executor', skills: ['rust'], reason: 'nobody has rust' }] },
    ),
    { urgency: 'stopped', kind: 'no suitable agent', reason: 'executor: nobody has rust' },
  ],
  [
    'a pull request',
    withWork({ pull_request: PULL }, { status: 'in_review' }),
    { urgency: 'decision', kind: 'your review', link: { text: 'Review pull request #8', href: PULL.url } },
  ],
  [
    'a plan that waits for its merge',
    withWork({ kind: 'brief', status: 'completed', assigned_team_id: null, pull_request: PULL }),
    { urgency: 'decision', kind: 'your review', link: { text: 'Review pull request #8', href: PULL.url } },
  ],
  [
    'a merged plan',
    withWork({ kind: 'brief', assigned_team_id: null, pull_request: { ...PULL, state: 'merged' } }),
    undefined,
  ],
  [
    'a question',
    withWork(result('question'), { status: 'in_review', reason: 'the agent asks: which one?' }),
    { kind: 'question', reason: 'the agent asks: which one?', advice: 'Answer in a comment on the issue.' },
  ],
  [
    'nothing to change',
    withWork(result('no_change'), { status: 'in_review' }),
    { kind: 'nothing to change' },
  ],
  ['failed work', withWork(result('failed'), { status: 'in_review' }), { kind: 'work failed' }],
  ['a failed team', withWork({}, { status: 'failed' }), { urgency: 'stopped', kind: 'team failed' }],
  ['a failed team of a closed issue', withWork({ issue_state: 'closed' }, { status: 'failed' }), undefined],
  [
    'an issue that starts no work',
    withWork({
      kind: 'other',
      assigned_team_id: null,
      not_started: '**No council yet**: no title. Add it to start.',
    }),
    {
      urgency: 'stopped',
      kind: 'issue not started',
      name: '#7 Fix it',
      reason: '**No council yet**: no title.',
      advice: 'Add it to start.',
    },
  ],
])('%s', (_name, live, expected) => {
  const items = attentionOf(live, NOW_MS);
  if (expected === undefined) expect(items).toEqual([]);
  else expect(items).toMatchObject([expected]);
});

test('Gitea without a connection leads to the view that connects it', () => {
  const live = emptySystem();
  const error = 'no server is connected';
  const gitea = {
    kind: 'dependency',
    service: 'monitor',
    name: 'gitea',
    attempts: null,
    since: null,
  } as const;
  live.health.set({ status: 'degraded', problems: [{ ...gitea, error }] });
  expect(attentionOf(live, NOW_MS)).toMatchObject([
    { kind: 'no access to Gitea', reason: error, link: { href: '#repositories' } },
  ]);
});

test.each([
  [2.7, []],
  [3, ['no beat']],
])('%d beats without a frame are shown as in the API', (beats, kinds) => {
  const live = emptySystem();
  const frame = { beat_index: 7, tempo_bpm: 2 } as ReceivedBeat['frame'];
  const atMs = performance.now() - beats * 30_000;
  live.beats.set([{ frame, arrivedMs: atMs, atMs }]);
  expect(attentionOf(live, NOW_MS).map(({ kind }) => kind)).toEqual(kinds);
});

test.each([
  { kind: 'brief', status: 'waiting' },
  { kind: 'work', status: 'in_review' },
] as const)('a stuck task of the kind $kind shows its reason, and no review', (task) => {
  const stuck = 'No pull request yet: Pull requests are turned off. Turn them on.';
  expect(attentionOf(withWork({ ...task, stuck }, { status: 'in_review' }), NOW_MS)).toMatchObject([
    {
      kind: 'stuck',
      urgency: 'stopped',
      reason: 'No pull request yet: Pull requests are turned off.',
      advice: 'Turn them on.',
    },
  ]);
});

test('an agent that is late for a moment is only in the list of agents', () => {
  const late = (beats: number) => {
    const live = emptySystem();
    const claim = { state: 'executing', task_id: 't', beats_left: 1, progress: null, at: AT } as const;
    live.agents.put([agentView({ last_claim: { ...claim, beat_index: 100 + beats, due_beat: 100 } })]);
    return attentionOf(live, NOW_MS);
  };
  expect(late(19)).toEqual([]);
  expect(late(20)).toMatchObject([{ kind: 'agent late', urgency: 'late' }]);
});

test('the worst comes first, then what waits longest, and each item says what to do', () => {
  const live = withWork({ pull_request: PULL }, { status: 'in_review' });
  live.agents.put([agentView({ status: 'stale', last_seen: AT })]);
  live.deployments.put([
    deploymentView({ id: crypto.randomUUID(), status: 'failed', updated_at: '2026-01-01T00:00:01.000Z' }),
    deploymentView({ id: crypto.randomUUID(), status: 'failed', updated_at: AT }),
  ]);
  live.errors.set(new Map([['teams', 'The server cannot be reached.']]));
  const items = attentionOf(live, NOW_MS);
  expect(items.map(({ urgency }) => urgency)).toEqual(['broken', 'stopped', 'stopped', 'decision', 'late']);
  expect(items[1]?.since).toBe(AT);
  expect(new Set(items.map(({ urgency }) => urgency))).toEqual(new Set(URGENCIES));
  for (const { advice } of items) expect(advice).toMatch(/\w+ .*\.$/);
});

test('a lost connection replaces the errors that it causes', () => {
  const live = emptySystem();
  const council = councilView({ status: 'failed' });
  live.councils.put([council]);
  live.tasks.put([taskView({ kind: 'brief', council_id: council.id })]);
  expect(attentionOf(live, NOW_MS)).toMatchObject([{ kind: 'council failed' }]);
  live.errors.set(new Map([['teams', 'The server cannot be reached.']]));
  live.connection.set('lost');
  expect(attentionOf(live, NOW_MS).map(({ kind }) => kind)).toEqual(['disconnected', 'council failed']);
});

test('a wait for the model provider shows with its reason as a quote, and its agent is not called late', () => {
  const wait = { reason: '**Overloaded**', since: AT, until: null, roles: ['executor'] };
  const live = withWork({ provider_wait: wait }, { status: 'working' });
  const [task] = live.tasks.value.values();
  const claim = { beat_index: 900, due_beat: 1, beats_left: 0, progress: null, at: AT };
  live.agents.put([agentView({ last_claim: { ...claim, state: 'executing', task_id: task!.id } })]);
  expect(attentionOf(live, NOW_MS)).toMatchObject([
    {
      kind: 'model provider',
      quote: '**Overloaded**',
      since: AT,
      reason: expect.stringContaining('end unknown') as string,
    },
  ]);
  live.tasks.put([{ ...task!, provider_wait: null, revision: task!.revision + 1 }]);
  expect(attentionOf(live, NOW_MS)).toMatchObject([{ kind: 'agent late' }]);
});

test.each([
  ['needs_you', ['Reopen step \\#5.\n\nDetails.'], ['brief needs you: Reopen step #5.']],
  ['building', ['Merge #6.'], ['brief is building: Merge #6.']],
  ['building', [], []],
  ['done', [], []],
] as const)('a brief in the stage %s with the needs %j shows %j', (stage, needs, expected) => {
  const live = emptySystem();
  const brief = { stage, text: '1 of 2 steps merged', needs: [...needs] };
  live.tasks.put([taskView({ kind: 'brief', status: 'completed', brief })]);
  expect(attentionOf(live, NOW_MS).map(({ kind, advice }) => `${kind}: ${advice}`)).toEqual(expected);
});
