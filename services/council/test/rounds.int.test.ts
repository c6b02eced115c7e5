import { newPrivateKey, readSigner, type Signer } from '@whoosh/beat-signatures';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { councils, tasks } from '@whoosh/contracts';
import { startTracing } from '@whoosh/lifecycle/telemetry';
import { OtlpReceiver, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type Council } from '../src/domain/council.ts';
import { type CouncilInput } from '../src/domain/input.ts';
import { replay } from '../src/domain/step.ts';
import * as councilStore from '../src/store/councils.ts';
import {
  ADMIN,
  agentPrincipal,
  BEAT_MS,
  RunningCouncil,
  CLUSTER,
  CORE,
  TEMPO_BPM,
} from './running-council.ts';

const AUTHORS = [
  ['kickoff_manifest', 'product-manager'],
  ['seminal_decision_record', 'eng-lead'],
  ['scaffold_plan', 'eng-lead'],
  ['gate_tests', 'qa-lead'],
] as const;

const addAll = async (running: RunningCouncil, councilId: string) => {
  for (const [kind, author] of AUTHORS)
    await running.add(councilId, kind, author, `# ${kind}\n\nof ${councilId}`);
};

/** Sorts what the database returns in any order. The history has no texts of answers. */
const comparable = (council: Council | undefined) =>
  council && {
    ...council,
    answers: council.answers.map((answer) => ({ ...answer, text: '' })),
    artifacts: council.artifacts.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    votes: council.votes.toSorted((a, b) => (a.artifactId + a.role < b.artifactId + b.role ? -1 : 1)),
  };

test('artifacts and votes complete a council, and a replay of its history gives the same council', async () => {
  await using running = await RunningCouncil.start({
    instances: 2,
    pulse: true,
    settings: { phaseMsMax: 900_000 },
  });
  const task = await running.brief();
  const council = await running.activate(await running.formed(task));
  expect(council.round?.opened_at_beat).toBe(100);
  await addAll(running, council.id);
  const phases = [];
  let view = council;
  for (let at = 0; at < 3; at += 1) {
    view = await running.nextPhase(task.id);
    phases.push(view.round?.phase);
    if (view.round?.phase !== 'vote') await running.answer(view);
  }
  const answers = await running.bus.call(councils.listAnswers, { council_id: council.id });
  expect(answers.items.map(({ phase, role, text }) => [phase, role, text])).toEqual(
    ['critique', 'revise'].flatMap((phase) => CORE.map((role) => [phase, role, 'No objection.'])),
  );
  expect(phases).toEqual(['critique', 'revise', 'vote']);
  for (const artifact of view.artifacts) {
    await running.vote(artifact, 'product-manager', 'yes');
    await running.vote(artifact, 'eng-lead', 'yes');
    await running.vote(artifact, 'qa-lead', 'no', 'a case is missing');
  }
  const ended = await running.nextPhase(task.id);
  expect(ended).toMatchObject({ status: 'completed', reason: 'all artifacts are ratified' });
  expect(ended.artifacts.map(({ ratified, votes_yes: yes, votes_no: no }) => [ratified, yes, no])).toEqual(
    AUTHORS.map(() => [true, 2, 1]),
  );
  expect(ended.core_agents.every(({ status }) => status === 'released')).toBe(true);

  await until(() => running.eventNames(council.id).includes('completed'));
  const left = ['vote_cast', 'role_claimed', 'seat_changed'];
  expect(running.eventNames(council.id).filter((one) => !left.includes(one))).toEqual([
    'forming',
    'role_offered',
    'active',
    ...AUTHORS.map(() => 'artifact_added'),
    'phase_changed',
    'phase_changed',
    'phase_changed',
    'round_closed',
    'completed',
  ]);
  const published = running.events.filter(({ subject }) => subject === council.id);
  expect(published.map(({ revision }) => revision)).toEqual(published.map((_, at) => at + 1));

  const rows = await running.db
    .selectFrom('council_history')
    .selectAll()
    .where('life_id', '=', council.id)
    .orderBy('revision')
    .execute();
  const inputs = rows.flatMap(({ input }) => (input === null ? [] : [input as unknown as CouncilInput]));
  const stored = await councilStore.load(running.db, council.id);
  expect(comparable(replay(inputs))).toEqual(comparable(stored));
});

test('the end of a phase is a part of the trace of the council', async () => {
  await using resources = new AsyncDisposableStack();
  const collector = resources.use(await OtlpReceiver.start());
  const service = { serviceName: 'whoosh-council', version: '1', environment: 'test' };
  const tracing = await startTracing({ ...service, enabled: true, endpoint: collector.url, sampleRate: 1 });
  resources.defer(async () => tracing.shutdown());
  await using running = await RunningCouncil.start({ pulse: true });
  const task = await running.brief();
  await running.activate(await running.formed(task));
  await running.nextPhase(task.id);
  const spanNamed = async (wanted: string) =>
    until(() => collector.spans.find(({ name }) => name === wanted), { describe: `the span ${wanted}` });
  const { traceId } = await spanNamed('create whoosh.council.forming.v1');
  expect(await spanNamed('council downbeat')).toMatchObject({
    traceId,
    attributes: { 'whoosh.kind': 'council' },
  });
});

test('a beat with a wrong signature changes no round, and does not replace the pulse', async () => {
  const pulseSigner = readSigner('pulse', newPrivateKey());
  await using running = await RunningCouncil.start({ pulse: true, pulseSigner });
  const task = await running.brief();
  const council = await running.activate(await running.formed(task));
  await addAll(running, council.id);
  const [listener] = running.listeners;
  const lastBeat = () => listener?.currentBeat()?.index ?? -1;
  const beat = async () => {
    const { beat_index: index } = running.pulse.beat();
    await until(() => lastBeat() >= index, { describe: `beat ${index} to arrive` });
  };
  while (running.pulse.index < 104) {
    running.clock.advance(BEAT_MS);
    await beat();
  }
  running.clock.advance(BEAT_MS);
  // A forged beat that would be accepted without its signature: on time, next in the sequence, from a newer leader.
  const forge = (signer?: Signer) => {
    const { connection } = running.bus;
    const { epoch, index } = running.pulse;
    const of = { connection, clusterId: CLUSTER, epoch, term: 99, firstIndex: index, tempoBpm: TEMPO_BPM };
    using forged = new TestPulse({ ...of, ...(signer && { signer }) });
    expect(forged.beat()).toMatchObject({ beat_index: 104, downbeat: true });
  };
  forge();
  forge(readSigner('pulse', newPrivateKey()));
  await until(() => listener?.link.counters.refused.bad_signature === 1);
  expect(listener?.link.counters.refused).toMatchObject({ unsigned: 1, bad_signature: 1 });
  expect(lastBeat()).toBe(103);
  await beat();
  await running.until(task.id, ({ round }) => round?.phase_opened_at_beat === 104);
  expect((await running.nextPhase(task.id)).round).toMatchObject({
    phase: 'revise',
    phase_opened_at_beat: 108,
  });
});

test('a council without an agreement fails after round 3 and stores each missing vote', async () => {
  await using running = await RunningCouncil.start({ pulse: true });
  const task = await running.brief();
  const council = await running.activate(await running.formed(task));
  await addAll(running, council.id);
  let view = council;
  while (view.round?.phase !== 'vote') view = await running.nextPhase(task.id);
  const [manifest] = view.artifacts;
  if (manifest === undefined) throw new Error('no artifact');
  const yes = { council_id: council.id, artifact_id: manifest.id, vote: 'yes' } as const;
  await expect(
    running.bus.call(councils.castVote, yes, { principal: { ...ADMIN, id: 'qa-lead' } }),
  ).rejects.toMatchObject({ code: 'permission_denied' });
  await running.vote(manifest, 'qa-lead', 'no', 'a goal is missing');
  await expect(running.vote(manifest, 'qa-lead', 'yes')).rejects.toMatchObject({ code: 'taken' });
  while (view.status === 'active') view = await running.nextPhase(task.id);
  expect(view.status).toBe('failed');
  expect(view.reason).toMatch(/^not_ratified/);
  const rounds = await running.db.selectFrom('council_rounds').selectAll().orderBy('number').execute();
  expect(rounds.map(({ outcome }) => outcome)).toEqual(['revise', 'revise', 'not_ratified']);
  const votes = await running.db.selectFrom('council_votes').select(['vote', 'reason']).execute();
  expect(votes).toHaveLength(AUTHORS.length * CORE.length);
  expect(votes.filter(({ reason }) => reason === 'a goal is missing')).toHaveLength(1);
  expect(votes.filter(({ reason }) => reason === 'no vote by the end of the phase')).toHaveLength(11);
});

test('without a pulse rounds follow the local grid', async () => {
  await using running = await RunningCouncil.start({ localTempoBpm: 600 });
  const task = await running.brief();
  const council = await running.activate(await running.formed(task));
  expect(council.round).toMatchObject({ number: 1, phase: 'propose' });
  await running.until(task.id, ({ round }) => round?.number === 2);
  await until(() => running.eventNames(council.id).includes('round_closed'));
  // A busy machine misses downbeats, and the council then repeats a phase.
  const phases = running.events
    .filter(({ subject }) => subject === council.id)
    .map(({ data }) => (data as councils.CouncilView).round)
    .flatMap((round) => (round?.number === 1 ? [round.phase] : []));
  expect([...new Set(phases)]).toEqual(['propose', 'critique', 'revise', 'vote']);
});

test('an artifact is stored once per content, and only its responsible seat may add it', async () => {
  await using running = await RunningCouncil.start();
  const council = await running.activate(await running.formed(await running.brief()));
  const first = await running.add(council.id, 'gate_tests', 'qa-lead', 'Zürich');
  expect(first).toMatchObject({ version: 1, bytes: 7, author_role: 'qa-lead', ratified: false });
  expect(first.ucxl_address).toBe(
    `ucxl://qa-lead:qa-lead@acme.shop:${council.task_id}/*^/council/gate-tests`,
  );
  expect(await running.add(council.id, 'gate_tests', 'qa-lead', 'Zürich')).toEqual(first);
  const read = await running.bus.call(councils.getArtifact, {
    council_id: council.id,
    artifact_id: first.id,
  });
  expect(read.content).toBe('Zürich');
  const { items } = await running.bus.call(councils.listArtifacts, { council_id: council.id, limit: 10 });
  expect(items).toEqual([first]);

  await expect(running.add(council.id, 'gate_tests', 'eng-lead', 'mine')).rejects.toMatchObject({
    code: 'permission_denied',
    details: { role: 'qa-lead', holds: 'eng-lead' },
  });
  const large = 'ü'.repeat(councils.ARTIFACT_BYTES_MAX / 2 + 1);
  await expect(running.add(council.id, 'gate_tests', 'qa-lead', large)).rejects.toMatchObject({
    code: 'too_large',
  });
  await expect(running.add(council.id, 'gate_tests', 'qa-lead', 'a\u0000b')).rejects.toMatchObject({
    code: 'invalid_argument',
  });
});

test('a repeated idempotency key returns the same reply without a second version', async () => {
  await using running = await RunningCouncil.start();
  const council = await running.activate(await running.formed(await running.brief()));
  const request = {
    council_id: council.id,
    kind: 'gate_tests',
    media_type: 'text/plain',
    content: 'one',
  } as const;
  const options = { principal: agentPrincipal('qa-lead'), idempotencyKey: 'k1' };
  const first = await running.bus.call(councils.addArtifact, request, options);
  expect(await running.bus.call(councils.addArtifact, request, options)).toEqual(first);
  await expect(
    running.bus.call(councils.addArtifact, { ...request, content: 'two' }, options),
  ).rejects.toMatchObject({ code: 'failed_precondition', details: { code: 'idempotency_mismatch' } });
});

test('a council is cancelled by an administrator, and when its issue is closed', async () => {
  await using running = await RunningCouncil.start();
  const first = await running.formed(await running.brief());
  const request = { id: first.id, reason: 'not now' };
  const cancelled = await running.bus.call(councils.cancelCouncil, request, { principal: ADMIN });
  expect(cancelled).toMatchObject({ status: 'cancelled', reason: 'not now' });
  expect(cancelled.core_agents.every(({ status }) => status === 'released')).toBe(true);

  const task = await running.brief();
  const second = await running.activate(await running.formed(task));
  await running.publishTaskEvent(tasks.taskClosed, task, { issue_state: 'closed' });
  await running.until(task.id, ({ status }) => status === 'cancelled');
  await until(() => running.eventNames(second.id).includes('cancelled'));
  const event = running.events.find(
    ({ type, subject }) => subject === second.id && type.includes('cancelled'),
  );
  expect(event?.data).toMatchObject({
    status: 'cancelled',
    change: { from: 'active', to: 'cancelled', by: 'monitor', reason: 'the issue was closed' },
  });
  await expect(running.bus.call(councils.getCouncil, { id: task.id })).rejects.toMatchObject({
    code: 'not_found',
  });
});

test('councils are listed newest first, page by page', async () => {
  await using running = await RunningCouncil.start();
  const made: string[] = [];
  for (let at = 0; at < 3; at += 1) made.push((await running.formed(await running.brief())).id);
  const first = await running.bus.call(councils.listCouncils, { limit: 2 });
  expect(first.items.map(({ id }) => id)).toEqual(made.slice(1).toReversed());
  const second = await running.bus.call(councils.listCouncils, { limit: 2, cursor: first.next_cursor ?? '' });
  expect(second.items.map(({ id }) => id)).toEqual(made.slice(0, 1));
  expect(second.next_cursor).toBeNull();
  const oldest = await running.bus.call(councils.listCouncils, { limit: 2, sort: 'oldest' });
  expect(oldest.items.map(({ id }) => id)).toEqual(made.slice(0, 2));
  const rest = { limit: 2, sort: 'oldest', cursor: oldest.next_cursor ?? '' } as const;
  expect((await running.bus.call(councils.listCouncils, rest)).items.map(({ id }) => id)).toEqual(
    made.slice(2),
  );
  await expect(running.bus.call(councils.listCouncils, { limit: 2, cursor: 'x' })).rejects.toMatchObject({
    code: 'invalid_argument',
  });
});

test('an overdue turn goes on while the task shows a wait for the model provider', async () => {
  await using running = await RunningCouncil.start({ pulse: true });
  const wait = { reason: 'Overloaded', since: '2026-01-01T00:00:00Z', until: null, roles: ['eng-lead'] };
  const task = await running.brief({ provider_wait: wait });
  await running.activate(await running.formed(task));
  expect((await running.nextPhase(task.id)).turn).toEqual(['product-manager']);
  running.tasks.set(task.id, { ...task, provider_wait: null, provider_wait_ended_at: wait.since });
  expect((await running.nextPhase(task.id)).turn).toEqual(['eng-lead']);
});
