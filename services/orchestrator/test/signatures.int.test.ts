import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { headers, type Msg } from '@nats-io/nats-core';
import { KeyRing } from '@whoosh/beat-signatures/claims';
import {
  addSignature,
  KEY_HEADER,
  newPrivateKey,
  PULSE_OWNER,
  readSigner,
  readTrustedKeys,
  type Signer,
  trustedKeyLine,
} from '@whoosh/beat-signatures';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { TestSigner } from '@whoosh/beat-signatures/testing';
import { Secret } from '@whoosh/lifecycle/config';
import { agents, backbeat, deployments } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { compiledProgram, INHERITED_VARIABLES, quietLog, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { AgentKeys } from '../src/credentials/agent-keys.ts';
import { ClaimVerifier } from '../src/presence/claim-verifier.ts';
import { PresenceMetrics } from '../src/presence/metrics.ts';
import { readMissedClaims } from '../src/presence/missed-claims.ts';
import { MovableClock, startComposition } from './composition.ts';
import { startOrchestratorProcess } from './orchestrator-process.ts';
import { startTestGateway } from './test-gateway.ts';
import { ScriptedCouncil } from './scripted-council.ts';
import { CLUSTER, startTestEnvironment, type TestEnvironment } from './test-environment.ts';

const REVERB = compiledProgram(fileURLToPath(new URL('../../reverb/src/main.ts', import.meta.url)));
const SLOW = { timeoutMs: 60_000 };

/** The counts of reverb's reports so far. */
class Reports {
  readonly all: backbeat.BarReport[] = [];

  count(category: string): number {
    const issues = this.all.flatMap((report) => report.issues);
    return issues.filter((issue) => issue.category === category).reduce((sum, issue) => sum + issue.count, 0);
  }
}

test(
  'each deployed agent signs with its own key, and no other key is accepted for it',
  { timeout: 180_000 },
  async () => {
    const pulse = readSigner('pulse', newPrivateKey());
    const voucherKey = newPrivateKey();
    const list = [
      trustedKeyLine(pulse, PULSE_OWNER),
      trustedKeyLine(readSigner('orchestrator', voucherKey), 'whoosh*'),
    ].join('\n');
    const trust = { BACKBEAT_KEYS: list, BACKBEAT_REQUIRE_SIGNATURES: 'true' };
    await using environment = await startTestEnvironment(pulse);
    await using gateway = await startTestGateway(await environment.newBus('gateway'));
    await using orchestrator = await startOrchestratorProcess(environment, gateway.url, {
      ...trust,
      WHOOSH_AGENT_VOUCHER_KEY: voucherKey,
    });
    const reports = new Reports();
    const claims = new Map<string, Msg>();
    const { connection } = environment.bus;
    connection.subscribe(`backbeat.${CLUSTER}.report`, {
      callback: (_failure, message) => void reports.all.push(backbeat.BarReport.parse(message.json())),
    });
    connection.subscribe(`backbeat.${CLUSTER}.claim.*`, {
      callback: (_failure, message) => void claims.set(message.subject.split('.').at(-1) ?? '', message),
    });
    await environment.bus.flush();
    await using _reverb = startReverb(environment, trust);
    environment.pulse.start();
    orchestrator.start();
    const council = new ScriptedCouncil(environment, { roles: ['qa-lead', 'eng-lead'] });
    await council.open(await environment.newBus('council'));
    // Two agents, and WHOOSH itself.
    await until(() => reports.all.some(({ agents_reporting: agents }) => agents === 3), {
      ...SLOW,
      describe: () => `three agents with accepted claims: ${JSON.stringify(reports.all.at(-1))}`,
    });
    expect(claims.get('whoosh')?.json()).toMatchObject({
      agent_id: 'whoosh',
      metadata: { phase: expect.any(String) },
    });
    expect(reports.count('invalid_claims_signature') + reports.count('invalid_claims_unsigned')).toBe(0);

    const caller = await environment.newBus('caller');
    const listed = { owner_id: council.view.id, limit: 9 };
    const itemsOf = async () => (await caller.call(deployments.listDeployments, listed)).items;
    // The registry accepts them too.
    await until(async () => (await itemsOf()).every(({ status }) => status === 'healthy'), SLOW);
    const items = await itemsOf();
    const signers = new Map<string, Signer>();
    for (const { id, generation, agent_id: agent } of items) {
      const path = join(orchestrator.stateDirectory, 'agents', `${id}.${generation}.key`);
      const name = claims.get(agent)?.headers?.get(KEY_HEADER) ?? '';
      signers.set(agent, readSigner(name, await readFile(path, 'utf8')));
    }
    const [[victim, own], [, sibling]] = [...signers] as [[string, Signer], [string, Signer]];
    const other = new AgentKeys(new Secret(newPrivateKey()), CLUSTER).issue(victim, Date.now() + 3_600_000);
    const say = saying(environment, claims.get(victim));
    await say(own);
    await say(undefined);
    await say(sibling);
    await say({ ...sibling, keyName: own.keyName });
    await say(readSigner(other.name, other.privateKey));
    await until(() => reports.count('invalid_claims_signature') >= 3, SLOW);
    const known = reports.all.length;
    await until(() => reports.all.length > known + 1, SLOW);
    expect(reports.count('invalid_claims_signature')).toBe(3);
    expect(reports.count('invalid_claims_unsigned')).toBe(1);
    expect(Math.max(...reports.all.map(({ agents_reporting: agents }) => agents))).toBe(3);
    await expectNoPrivateKey(environment, await orchestrator.logs(), [...signers.values()]);
  },
);

test('an unsigned frame does not change the time limits', async () => {
  const pulse = readSigner('pulse', newPrivateKey());
  await using environment = await startTestEnvironment(pulse);
  const clock = new MovableClock();
  const keys = readTrustedKeys(trustedKeyLine(pulse, PULSE_OWNER));
  await using composition = await startComposition(environment, {
    clock,
    signatures: { keys, required: true },
  });
  const { beat } = composition;
  const agent = { agent_id: 'silent', capabilities: [] };
  const caller = await environment.newBus('gateway');
  const principal = { kind: 'service', id: 'service:test', role: 'service' } as const;
  await caller.call(agents.registerAgent, agent, { principal });
  // The first frame, of a cluster so slow that three of its beats take longer than 15 s.
  const of = { connection: environment.bus.connection, clusterId: CLUSTER, tempoBpm: 10 };
  for (const forger of [{}, { signer: readSigner('pulse', newPrivateKey()) }]) {
    using forged = new TestPulse({ ...of, ...forger });
    forged.beat();
  }
  await until(() => beat.link.counters.refused.bad_signature === 1, SLOW);
  expect(beat.link.counters.refused).toMatchObject({ unsigned: 1, bad_signature: 1 });
  expect(beat.tempo()).toBeUndefined();
  clock.advance(16_000);
  await until(
    async () => (await caller.call(agents.getAgent, { agent_id: agent.agent_id })).status === 'stale',
    SLOW,
  );
  environment.pulse.beat();
  await until(() => beat.tempo() === environment.pulse.tempoBpm, SLOW);
});

test('claims with a wrong signature neither keep an agent online nor change its activity', async () => {
  const pulse = readSigner('pulse', newPrivateKey());
  const [victim, other, starter] = [
    new TestSigner('v1', 'victim'),
    new TestSigner('o1', 'other'),
    new TestSigner('w1', 'w-*'),
  ];
  await using environment = await startTestEnvironment(pulse);
  const clock = new MovableClock();
  const lines = [trustedKeyLine(pulse, PULSE_OWNER), ...[victim, other, starter].map(({ line }) => line)];
  const keys = readTrustedKeys(lines.join('\n'));
  await using composition = await startComposition(environment, {
    clock,
    signatures: { keys, required: true },
  });
  const caller = await environment.newBus('gateway');
  const principal = { kind: 'service', id: 'service:test', role: 'service' } as const;
  for (const agent_id of ['victim', 'other', 'w-1'])
    await caller.call(agents.registerAgent, { agent_id, capabilities: [] }, { principal });
  const agent = (agent_id: string) => caller.call(agents.getAgent, { agent_id });
  const say = (agentId: string, state: backbeat.ClaimState, signer?: TestSigner) =>
    speak(environment, { agentId, state, signer });
  environment.pulse.beat();
  await until(() => composition.beat.tempo() !== undefined, SLOW);

  await say('w-1', 'executing', starter.vouchFor('w-1', CLUSTER));
  await say('victim', 'executing', victim);
  for (const agentId of ['w-1', 'victim'])
    await until(async () => (await agent(agentId)).activity === 'working', SLOW);

  const forge = async () => {
    await say('victim', 'completed');
    await say('victim', 'completed', other);
    await say('victim', 'completed', new TestSigner('v1', 'victim'));
    await say('victim', 'completed', starter.vouchFor('victim', CLUSTER));
  };
  await forge();
  // Claims are handled in order: after this one, the earlier ones have been decided.
  await say('other', 'executing', other);
  await until(async () => (await agent('other')).activity === 'working', SLOW);
  expect(await agent('victim')).toMatchObject({ status: 'online', activity: 'working' });
  const refused = await composition.registry.getSingleMetric('whoosh_status_claims_refused_total')?.get();
  expect(refused?.values.map(({ labels, value }) => [labels['reason'], value]).toSorted()).toEqual([
    ['signature', 3],
    ['unsigned', 1],
  ]);

  // The same for claims that are read from the stream.
  await using verifier = new ClaimVerifier({
    signatures: { keys: new KeyRing(keys), isRequired: true },
    cluster: CLUSTER,
    metrics: new PresenceMetrics(newRegistry('another')),
    log: quietLog(),
  });
  const missed = { bus: environment.bus, cluster: CLUSTER, agentId: 'victim', since: 0 };
  await until(async () => (await readMissedClaims(missed)).length === 5, SLOW);
  expect(await readMissedClaims({ ...missed, verifier })).toMatchObject([{ state: 'executing' }]);

  clock.advance(16_000);
  const isStaleAnyway = async () => {
    await forge();
    return (await agent('victim')).status === 'stale';
  };
  await until(isStaleAnyway, SLOW);
  await until(async () => {
    // The grid went on while the pulse was silent: a claim brings its agent back only for a beat after the silence.
    environment.pulse.beat();
    await say('victim', 'executing', victim);
    return (await agent('victim')).status === 'online';
  }, SLOW);
});

/** Publishes a claim for the current beat. */
async function speak(
  environment: TestEnvironment,
  {
    agentId,
    state,
    signer,
  }: { agentId: string; state: backbeat.ClaimState; signer?: TestSigner | undefined },
): Promise<void> {
  const body: backbeat.StatusClaim = {
    type: 'backbeat.statusclaim.v1',
    agent_id: agentId,
    beat_index: environment.pulse.index,
    state,
    task_id: 't:1',
    hlc: '7ffd:0001:abcd',
  };
  const payload = new TextEncoder().encode(JSON.stringify(body));
  const subject = backbeat.claims.subject.at({ cluster: CLUSTER, agent: agentId });
  environment.bus.connection.publish(subject, payload, signer && { headers: signer.headers(payload) });
  await environment.bus.flush();
}

/** Publishes further claims in the name of the agent that sent `last`, each with other content. */
function saying(
  environment: TestEnvironment,
  last: Msg | undefined,
): (signer: Signer | undefined) => Promise<void> {
  const subject = last?.subject ?? '';
  const claim = backbeat.StatusClaim.parse(last?.json());
  let said = 0;
  return async (signer) => {
    said += 1;
    const hlc = `ffff:ffff:${said.toString(16).padStart(4, '0')}`;
    const body = { ...claim, beat_index: environment.pulse.index - 1, state: 'failed', hlc };
    const payload = new TextEncoder().encode(JSON.stringify(body));
    const head = headers();
    addSignature(signer, payload, head);
    await environment.bus.js.publish(subject, payload, { headers: head });
  };
}

/** No row, event or log contains a private key. */
async function expectNoPrivateKey(
  environment: TestEnvironment,
  logs: string,
  signers: readonly Signer[],
): Promise<void> {
  const rows = [
    await environment.db.selectFrom('deployments').selectAll().execute(),
    await environment.db.selectFrom('orchestrator_history').selectAll().execute(),
    await environment.db.selectFrom('orchestrator_outbox').selectAll().execute(),
  ];
  const told = `${logs}${JSON.stringify(rows)}`;
  expect(signers).toHaveLength(2);
  for (const { privateKey } of signers) {
    const der = privateKey.export({ format: 'der', type: 'pkcs8' });
    expect(told).not.toContain(der.toString('base64'));
    expect(told).not.toContain(der.subarray(-32).toString('hex'));
  }
}

function startReverb(environment: TestEnvironment, trust: Readonly<Record<string, string>>): AsyncDisposable {
  const child: ChildProcess = spawn(
    process.execPath,
    [REVERB, '--cluster', CLUSTER, '--nats', environment.natsUrl, '--admin-port', '0', '--node', 'r'],
    {
      env: {
        ...INHERITED_VARIABLES,
        ...trust,
        WHOOSH_OPENTELEMETRY_ENABLED: 'false',
        LOG_LEVEL: 'warn',
      },
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  );
  return {
    async [Symbol.asyncDispose]() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      const exited = once(child, 'exit');
      child.kill('SIGKILL');
      await exited;
    },
  };
}
