import { connect as connectNats } from '@nats-io/transport-node';
import { startNatsCluster, startTcpProxy, type TestNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type Beat, connect } from '../src/index.ts';
import { ManualClock, TestPulse } from '../src/testing/index.ts';
import { makeStreams } from './streams.ts';

const BEAT_MS = 200;
/** Each way, so that frames fall into the login of the first connection at its new server. */
const NETWORK_MS = 200;
const BEATS_UNTIL_MOVED_MAX = 60;

test.each(['SIGKILL', 'SIGSTOP'] as const)(
  'loses no beat and no StatusClaim when the server of the first connection gets %s',
  async (signal) => {
    await using cluster = await startNatsCluster();
    const [first, second, third] = cluster.servers as [TestNats, TestNats, TestNats];
    // The pulse uses the third server, the agent the first two.
    const connection = await connectNats({ servers: third.url, ignoreClusterUpdates: true });
    await using closing = new AsyncDisposableStack();
    closing.defer(() => connection.close());
    await makeStreams(connection, 3);
    const pulse = new TestPulse({ connection, clusterId: 'c', tempoBpm: 300 });
    const clock = new ManualClock();
    await using network = await startTcpProxy(second.port);
    await using agent = await connect({
      clusterId: 'c',
      agentId: 'a:1',
      natsUrl: `${first.url},nats://127.0.0.1:${network.port}`,
      natsOptions: { ignoreClusterUpdates: true, noRandomize: true },
      clock,
    });
    // Time passes only with received beats, so a self-made beat would mean a lost one.
    const beat = async (): Promise<Beat | undefined> => {
      const { beat_index } = pulse.beat();
      await until(() => agent.currentBeat()?.index === beat_index);
      clock.advance(BEAT_MS);
      return agent.currentBeat();
    };
    // Until the cluster knows all subscriptions, frames can get lost. So the first one is repeated until both
    // copies arrive.
    const firstBeat = JSON.stringify(pulse.beat());
    const copies = (): number => agent.health().link.dropped.seen;
    await until(async () => {
      const before = copies();
      connection.publish('backbeat.c.beat', firstBeat);
      return until(() => copies() >= before + 2, { timeoutMs: 2_000 });
    });
    clock.advance(BEAT_MS);
    await beat();

    network.delay(NETWORK_MS);
    await first.kill(signal);
    // The client's own pings would need half a minute to notice the frozen server.
    for (let i = 0; i < BEATS_UNTIL_MOVED_MAX && agent.health().link.reconnects === 0; i += 1)
      expect(await beat()).toMatchObject({ degraded: false });
    for (let i = 0; i < 4; i += 1) expect(await beat()).toMatchObject({ degraded: false });
    expect(agent.health().link.reconnects).toBe(1);
    network.delay(0);
    let isOver = false;
    const stored = agent.emitStatusClaim({ state: 'executing' }, { immediately: true });
    void stored.finally(() => (isOver = true)).catch(() => undefined);
    // The pauses between its attempts pass on this clock.
    using _ticking = setInterval(() => clock.advance(1), 2);
    await until(() => isOver);
    expect(await stored).toMatchObject({ attempts: expect.any(Number) });
  },
);
