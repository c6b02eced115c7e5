/** Sends calls through the relay to a real llama.cpp server, and compares the ledger with the server's own counts. */
import { type usage } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { CONTEXT_TOKENS, type ServerCounts, startLlamaServer } from './llama-server.ts';
import { startRelayRun } from './relay-run.ts';

const KEY = 'the-key-of-this-comparison';
const MODEL = 'local-model';
const OUTPUT_TOKENS = 16;
const PREFIX = 'Answer in one short sentence. '.repeat(20);

interface Api {
  readonly path: string;
  body(prompt: string): object;
}

const withMessages = (content: string) => ({
  max_tokens: OUTPUT_TOKENS,
  messages: [{ role: 'user', content }],
});

const APIS: readonly (readonly [usage.ModelProvider, readonly Api[]])[] = [
  [
    'openai',
    [
      { path: '/v1/chat/completions', body: withMessages },
      { path: '/v1/responses', body: (input) => ({ max_output_tokens: OUTPUT_TOKENS, input }) },
    ],
  ],
  ['anthropic', [{ path: '/v1/messages', body: withMessages }]],
];

/** All questions share a prefix, so each call after the first finds a part of its input in the cache. */
const CALLS = [
  { stream: false, question: 'What is the capital of France?' },
  { stream: true, question: 'Name three colours of the rainbow.' },
];

const [program, modelFile] = process.argv.slice(2);
if (program === undefined || modelFile === undefined) {
  process.stderr.write('Usage: node test/local-model/compare-ledger.ts LLAMA_SERVER MODEL.gguf\n');
  process.exit(2);
}

const format = ({ input, cache_read, output }: ServerCounts): string =>
  `${input} input, ${cache_read} cached, ${output} output`;

function report(title: string, isRight: boolean, details: string): void {
  process.stdout.write(`${isRight ? 'ok  ' : 'FAIL'} ${title}: ${details}\n`);
  if (!isRight) process.exitCode = 1;
}

for (const [provider, apis] of APIS) {
  await using server = await startLlamaServer(program, modelFile, KEY);
  await using relay = await startRelayRun(
    provider,
    provider === 'openai' ? `${server.url}/v1` : server.url,
    KEY,
  );
  let served = 0;
  for (const api of apis) {
    for (const { stream, question } of CALLS) {
      const { status, text } = await relay.call(api.path, {
        model: MODEL,
        stream,
        ...api.body(PREFIX + question),
      });
      if (status !== 200) throw new Error(`${api.path} has answered ${status}: ${text}`);
      served += 1;
      await until(async () => (await relay.ledger()).calls >= served, {
        everyMs: 100,
        describe: 'the booking',
      });
      const booked = format((await relay.ledger()).tokens);
      const counted = format(await server.counts(served));
      report(
        `${api.path}${stream ? ', streamed' : ''}`,
        booked === counted,
        `ledger ${booked}; server ${counted}`,
      );
    }
  }
  const before = await relay.ledger();
  for (const api of apis) {
    const { status } = await relay.call(api.path, {
      model: MODEL,
      ...api.body('word '.repeat(CONTEXT_TOKENS)),
    });
    const after = await until(async () => {
      const ledger = await relay.ledger();
      return ledger.budgets.every(({ reserved_usd }) => reserved_usd === 0) && ledger;
    });
    const isFree = format(after.tokens) === format(before.tokens) && after.cost_usd === before.cost_usd;
    report(
      `${api.path}, context too long`,
      status === 400 && isFree,
      `status ${status}; ledger ${format(after.tokens)}`,
    );
  }
}
