import { startNats, startNatsCluster, type TestNats } from '@whoosh/testkit';
import { IS_SHORT, type Line, type Row, scaled, withCommas } from '../row.ts';
import { ClaimStreamer } from './claim-streamer.ts';
import { openBenchBus } from './bench-bus.ts';
import { type PipelineOptions, PipelineProcess, type PipelineResult } from './pipeline-process.ts';
import { storedPerSecond } from './stored-claims.ts';

const CLUSTER = 'bench';
const AGENTS = 10_000;
const CHUNK = 2_500;
/** Large enough that neither side waits for the other, small enough that pings are answered in time. */
const CHUNKS_IN_FLIGHT = 6;
/** The stream drops messages when more than 10,000 wait to be processed. */
const CHUNKS_IN_STORE = 3;
const ROUNDS = IS_SHORT ? 1 : 3;

const CORE_BARS = 15;
const STREAM_BARS = 10;
const MEMORY_BARS = 5;
const STORED_R1 = scaled(200_000, 500);
const STORED_R3 = scaled(100_000, 500);

/** An absolute rate would measure what else runs on the machine. */
const SHARE_MIN = 0.8;

type Way = Pick<PipelineOptions, 'from' | 'how'>;

function rateOf({ taken, seconds }: PipelineResult): number {
  return taken / seconds;
}

/** Every sent claim was valid, so every claim must be counted. Otherwise the rate is meaningless. */
function check(result: PipelineResult, bars: number): void {
  const claims = bars * 4 * AGENTS;
  if (result.added !== claims || result.windows !== bars || result.reporting !== bars * AGENTS)
    throw new Error(`of ${claims} claims in ${bars} windows were counted: ${JSON.stringify(result)}`);
}

async function overCore(nats: TestNats, way: Way, bars: number): Promise<PipelineResult> {
  const streamerOptions = {
    url: nats.url,
    cluster: CLUSTER,
    agents: AGENTS,
    chunk: CHUNK,
    chunksInFlight: CHUNKS_IN_FLIGHT,
    isStored: false,
  };
  await using streamer = await ClaimStreamer.open(streamerOptions);
  const messages = streamer.messagesOf(bars);
  await using pipeline = await PipelineProcess.start({
    ...way,
    url: nats.url,
    cluster: CLUSTER,
    messages,
    creditEvery: CHUNK,
  });
  const [result] = await Promise.all([pipeline.result(), streamer.run(bars)]);
  if (way.how === 'reverb') check(result, bars);
  return result;
}

async function fill(nats: TestNats, bars: number): Promise<void> {
  await using bus = await openBenchBus(nats.url);
  await bus.ensureStreams(['BACKBEAT_CLAIMS']);
  await using streamer = await ClaimStreamer.open({
    url: nats.url,
    cluster: CLUSTER,
    agents: AGENTS,
    chunk: CHUNK,
    chunksInFlight: CHUNKS_IN_STORE,
    isStored: true,
  });
  await streamer.run(bars);
  const { state } = await bus.jsm.streams.info('BACKBEAT_CLAIMS');
  if (state.messages !== streamer.messagesOf(bars))
    throw new Error(`the stream holds ${state.messages} of ${streamer.messagesOf(bars)} messages`);
}

async function fromStream(nats: TestNats, how: Way['how'], bars: number): Promise<PipelineResult> {
  await using pipeline = await PipelineProcess.start({
    from: 'stream',
    how,
    url: nats.url,
    cluster: CLUSTER,
    messages: bars * (4 * AGENTS + 1),
  });
  const result = await pipeline.result();
  if (how === 'reverb') check(result, bars);
  return result;
}

/** The median of several rounds. The programs take turns, so that a slow period of the machine affects both. */
async function byTurns(
  measure: (how: Way['how']) => Promise<PipelineResult>,
): Promise<Record<Way['how'], PipelineResult>> {
  const results: Record<Way['how'], PipelineResult[]> = { reverb: [], parse: [] };
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const how of ['parse', 'reverb'] as const) results[how].push(await measure(how));
  }
  return { reverb: middle(results.reverb), parse: middle(results.parse) };
}

function middle(results: readonly PipelineResult[]): PipelineResult {
  const sorted = results.toSorted((a, b) => rateOf(a) - rateOf(b));
  return sorted[Math.floor(sorted.length / 2)] as PipelineResult;
}

function shareOf({ reverb, parse }: Record<Way['how'], PipelineResult>): number {
  return Math.round((rateOf(reverb) / rateOf(parse)) * 100) / 100;
}

const perSecond = (result: PipelineResult): number => Math.round(rateOf(result));
const cpuMicros = ({ cpuSeconds, taken }: PipelineResult): number =>
  Math.round((cpuSeconds / taken) * 1e8) / 100;

async function acknowledged(): Promise<{ stored_r1_per_s: number; stored_r3_per_s: number }> {
  const r1 = await (async () => {
    await using nats = await startNats();
    return await storedPerSecond([nats.url], STORED_R1);
  })();
  await using cluster = await startNatsCluster();
  const r3 = await storedPerSecond(cluster.urls, STORED_R3);
  return { stored_r1_per_s: r1, stored_r3_per_s: r3 };
}

function lineOf(what: string, { reverb, parse }: Record<Way['how'], PipelineResult>): Line {
  return {
    what,
    figure: rateOf(reverb),
    unit: 'per s',
    baseline: { what: 'only parsed', figure: rateOf(parse) },
    aim: { ratioMin: SHARE_MIN },
  };
}

export const claimsThroughReverb: Row = {
  name: 'B7',
  subject: 'claims',
  method: `One process decodes, validates and counts the StatusClaims of ${withCommas(AGENTS)} agents. The median of ${ROUNDS} rounds counts. The baseline is a subscriber that only calls \`JSON.parse\`.`,
  async measure() {
    await using nats = await startNats();
    const coreBars = scaled(CORE_BARS);
    const streamBars = scaled(STREAM_BARS);
    const core = await byTurns((how) => overCore(nats, { from: 'core', how }, coreBars));
    const memoryBars = scaled(MEMORY_BARS);
    const memory = await byTurns((how) => overCore(nats, { from: 'memory', how }, memoryBars));
    await fill(nats, streamBars);
    const stream = await byTurns((how) => fromStream(nats, how, streamBars));
    const share = { core: shareOf(core), stream: shareOf(stream) };
    const stored = await acknowledged();
    return {
      lines: [
        lineOf('StatusClaims counted from a subject', core),
        lineOf('StatusClaims counted from the stream', stream),
        { what: 'StatusClaims stored on three NATS servers', figure: stored.stored_r3_per_s, unit: 'per s' },
      ],
      figures: {
        core_per_s: perSecond(core.reverb),
        core_share_of_bare: share.core,
        core_cpu_us: cpuMicros(core.reverb),
        stream_per_s: perSecond(stream.reverb),
        stream_share_of_bare: share.stream,
        alone_per_s: perSecond(memory.reverb),
        ...stored,
      },
      baseline: {
        core_per_s: perSecond(core.parse),
        core_cpu_us: cpuMicros(core.parse),
        stream_per_s: perSecond(stream.parse),
        alone_per_s: perSecond(memory.parse),
      },
    };
  },
};
