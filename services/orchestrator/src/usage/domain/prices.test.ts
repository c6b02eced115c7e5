import { describe, expect, test } from 'vitest';
import { PRICES_FILE, readPriceFile, readPrices } from '../price-files.ts';
import { listPrice } from './list-prices.ts';
import { type CalledModel, type CallReport, chargeOf, priceSource } from './prices.ts';

const NOW = Date.parse('2026-12-26T12:00:00Z');
const NO_TOKENS = { input: 0, cache_read: 0, cache_write: 0, output: 0 };
const MILLION_OUT = { tokens: { ...NO_TOKENS, output: 1_000_000 } };

const SERVERS = {
  anthropic: ['anthropic', 'https://api.anthropic.com'],
  openai: ['openai', 'https://api.openai.com/v1'],
  google: ['google', 'https://generativelanguage.googleapis.com'],
  openrouter: ['openai', 'https://openrouter.ai/api/v1'],
  azure: ['openai', 'https://acme.openai.azure.com/openai/v1'],
  deepseek: ['anthropic', 'https://api.deepseek.com/anthropic'],
  litellm: ['openai', 'http://127.0.0.1:4000/v1'],
  local: ['openai', 'http://127.0.0.1:11434/v1'],
} as const;
type Server = keyof typeof SERVERS;

function callOf(name: Server, model: string): CalledModel {
  const [provider, url] = SERVERS[name];
  return { provider, model, endpoint: { name, url } };
}

function booked(server: Server, model: string, report: CallReport, own = '', at = NOW) {
  const { cost, hasUnknownPrice } = chargeOf(readPrices(own), callOf(server, model), report, at);
  return { usd: cost / 1_000_000, isEstimate: hasUnknownPrice };
}

const exactly = (usd: number) => ({ usd, isEstimate: false });
const about = (usd: number) => ({ usd, isEstimate: true });

describe('list prices', () => {
  type Rates = readonly [input: number, cacheRead: number, cacheWrite: number, output: number];
  // The providers' prices per million tokens: for a prompt of 63,000 tokens, and for one of 303,000 if they differ.
  const PUBLISHED: readonly (readonly [Server, string, Rates, Rates?])[] = [
    ['anthropic', 'claude-fable-5-2', [8, 0.2, 10, 40]],
    ['anthropic', 'claude-mythos-5-1', [10, 0.25, 12.5, 50]],
    ['anthropic', 'claude-fable-5-1', [10, 0.25, 12.5, 50]],
    ['anthropic', 'claude-opus-5-6', [4, 0.2, 5, 20]],
    ['anthropic', 'claude-sonnet-5-6', [2, 0.1, 2.5, 10]],
    ['anthropic', 'claude-opus-5-5', [4, 0.2, 5, 20]],
    ['anthropic', 'claude-opus-5', [5, 0.5, 6.25, 25]],
    ['anthropic', 'claude-opus-4-8', [5, 0.5, 6.25, 25]],
    ['anthropic', 'claude-sonnet-5-5', [2, 0.1, 2.5, 10]],
    ['anthropic', 'claude-sonnet-5', [2, 0.2, 2.5, 10]],
    ['anthropic', 'claude-sonnet-4-6[1m]', [3, 0.3, 3.75, 15]],
    ['anthropic', 'claude-sonnet-4-5-20250929', [3, 0.3, 3.75, 15], [6, 0.6, 7.5, 22.5]],
    ['anthropic', 'claude-sonnet-4-20250514', [3, 0.3, 3.75, 15]],
    ['anthropic', 'claude-haiku-5-5', [0.1, 0.01, 0.125, 0.5], [0.5, 0.05, 0.625, 2.5]],
    ['anthropic', 'claude-haiku-4-5-20251001', [1, 0.1, 1.25, 5]],
    ['openai', 'gpt-6.3-astra', [8, 0.4, 10, 40], [16, 0.8, 20, 60]],
    ['openai', 'gpt-6-astra', [10, 1, 12.5, 50], [20, 2, 25, 75]],
    ['openai', 'gpt-6.1-sol', [2, 0.1, 2.5, 10], [4, 0.2, 5, 15]],
    ['openai', 'gpt-6.2-sol', [2, 0.1, 2.5, 10], [4, 0.2, 5, 15]],
    ['openai', 'gpt-6.1-terra', [1, 0.05, 1.25, 5], [2, 0.1, 2.5, 7.5]],
    ['openai', 'gpt-6-luna', [0.1, 0.01, 0.125, 0.5], [0.2, 0.02, 0.25, 0.75]],
    ['openai', 'gpt-5.6-terra', [2, 0.2, 2.5, 12], [4, 0.4, 5, 18]],
    ['openai', 'gpt-5.5', [5, 0.5, 5, 30], [10, 1, 10, 45]],
    ['openai', 'gpt-5.5-pro', [30, 30, 30, 180], [60, 60, 60, 270]],
    ['openai', 'gpt-5.4-mini', [0.75, 0.075, 0.75, 4.5]],
    ['openai', 'gpt-5.3-codex', [1.75, 0.175, 1.75, 14]],
    ['openai', 'gpt-5.1-2025-11-13', [1.25, 0.125, 1.25, 10]],
    ['openai', 'gpt-5-latest', [1.25, 0.125, 1.25, 10]],
    ['google', 'gemini-4-neon', [3, 0.15, 3, 15]],
    ['google', 'gemini-4-argon', [4, 0.2, 4, 20]],
    ['google', 'gemini-3.8-flash', [0.75, 0.075, 0.75, 3.75]],
    ['google', 'gemini-3.5-flash-lite', [0.3, 0.03, 0.3, 2.5]],
    ['google', 'gemini-3.1-pro-preview-customtools', [2, 0.2, 2, 12], [4, 0.4, 4, 18]],
    ['google', 'models/gemini-3-flash-preview', [0.5, 0.05, 0.5, 3]],
    ['azure', 'gpt-6.1-sol', [2, 0.1, 2.5, 10], [4, 0.2, 5, 15]],
    ['openrouter', 'anthropic/claude-opus-5.5', [4, 0.2, 5, 20]],
    ['openrouter', 'anthropic/claude-fable-5.2', [8, 0.2, 10, 40]],
    ['openrouter', 'google/gemini-3.1-pro-preview', [2, 0.2, 2, 12], [4, 0.4, 4, 18]],
    ['litellm', 'anthropic/claude-sonnet-5-5', [2, 0.1, 2.5, 10]],
    ['litellm', 'openai/gpt-6-luna', [0.1, 0.01, 0.125, 0.5], [0.2, 0.02, 0.25, 0.75]],
    ['litellm', 'azure/gpt-5.4-mini', [0.75, 0.075, 0.75, 4.5]],
    ['litellm', 'gemini/gemini-3.5-flash', [1.5, 0.15, 1.5, 9]],
    ['litellm', 'openrouter/anthropic/claude-sonnet-4.6', [3, 0.3, 3.75, 15]],
    ['litellm', 'vertex_ai/claude-haiku-4-5@20251001', [1, 0.1, 1.25, 5]],
    ['litellm', 'bedrock/global.anthropic.claude-opus-5-5', [4, 0.2, 5, 20]],
    // Bedrock charges a tenth more for a call that stays in one region.
    ['litellm', 'us.anthropic.claude-fable-5-2', [8.8, 0.22, 11, 44]],
    ['litellm', 'us.anthropic.claude-sonnet-5-5', [2.2, 0.11, 2.75, 11]],
    ['litellm', 'bedrock/converse/eu.anthropic.claude-haiku-4-5-20251001-v1:0', [1.1, 0.11, 1.375, 5.5]],
  ];

  const cases = PUBLISHED.map(([server, model, short, long = short]) => ({ server, model, short, long }));

  test.each(cases)('$server: $model is booked at its list price', ({ server, model, short, long }) => {
    for (const [cached, [input, cacheRead, cacheWrite, output]] of [
      [60_000, short],
      [300_000, long],
    ] as const) {
      const tokens = { input: 1_000, cache_read: cached, cache_write: 2_000, output: 4_000 };
      const cost = Math.round(1_000 * input + cached * cacheRead + 2_000 * cacheWrite + 4_000 * output);
      expect(booked(server, model, { tokens })).toEqual(exactly(cost / 1_000_000));
    }
  });

  test('the price of a long context begins above its limit', () => {
    const prompt = (input: number) => ({ tokens: { ...NO_TOKENS, input } });
    expect(booked('openai', 'gpt-6.1-sol', prompt(272_000))).toEqual(exactly(0.544));
    expect(booked('openai', 'gpt-6.1-sol', prompt(272_001))).toEqual(exactly(1.088004));
  });

  test.each([
    ['anthropic', 'claude-opus-5', 0.4625],
    ['anthropic', 'claude-fable-5-2', 0.74],
    ['openrouter', 'anthropic/claude-opus-5', 0.4625],
  ] as const)('%s: the cache for an hour of %s has its own price', (server, model, usd) => {
    const report = { tokens: { ...NO_TOKENS, cache_write: 50_000 }, cache_write_1h: 40_000 };
    expect(booked(server, model, report)).toEqual(exactly(usd));
  });

  test('web searches cost extra, and an estimate when they have no price', () => {
    const report = { tokens: NO_TOKENS, web_searches: 3 };
    expect(booked('anthropic', 'claude-opus-5-5', report)).toEqual(exactly(0.03));
    expect(booked('google', 'gemini-3.5-flash', report)).toEqual(exactly(0.042));
    expect(booked('local', 'mine', report, 'local: { mine: { input: 1, output: 1 } }')).toEqual(about(0.03));
  });

  test('a call has the price of the day on which it began', () => {
    const january = Date.parse('2027-01-02T00:00:00Z');
    expect(booked('google', 'gemini-3.8-flash', MILLION_OUT, '', january)).toEqual(exactly(7.5));
  });

  test('a cost is rounded up to a millionth of a dollar', () => {
    const tokens = { ...NO_TOKENS, input: 1, output: 10 };
    expect(booked('openai', 'gpt-5-nano', { tokens })).toEqual(exactly(0.000005));
  });

  test('a call of an older gateway, which names no endpoint, has the list price', () => {
    const call = { provider: 'openai', model: 'gpt-6.1-sol' } as const;
    expect(chargeOf(readPrices(''), call, MILLION_OUT, NOW)).toMatchObject({ cost: 10_000_000 });
  });

  test('deploy/models.yaml has only models that the library lacks', () => {
    const entries = [...readPriceFile(PRICES_FILE)].flatMap(([provider, models]) =>
      [...models.keys()].map((model) => [provider, model] as const),
    );
    const isListed = ([provider, model]: readonly [string, string]) =>
      listPrice(provider, model, { at: NOW, promptTokens: 0 }) !== undefined;
    expect(isListed(['openai', 'gpt-6.1-sol'])).toBe(true);
    expect(entries.filter(isListed)).toEqual([]);
  });
});

describe('estimates', () => {
  test.each([
    // A new model costs as much as its newest relative, also when its name begins like that of an old one.
    ['anthropic', 'claude-sonnet-6', 10],
    ['anthropic', 'claude-opus-4-10', 20],
    ['anthropic', 'claude-opus-4-6-fast', 20],
    ['openai', 'gpt-7-luna', 0.5],
    ['openai', 'gpt-7-mini', 4.5],
    ['openai', 'gpt-7', 30],
    ['google', 'gemini-3.8-flash-lite', 2.5],
    ['google', 'gemini-4-xenon', 20],
    // The vendor's price need not hold on this route.
    ['litellm', 'us.anthropic.claude-mythos-5-1', 50],
    ['litellm', 'ollama/claude-sonnet-4-6', 15],
    ['deepseek', 'claude-sonnet-5-5', 10],
    ['openrouter', 'anthropic/claude-sonnet-5.5:nitro', 10],
    // A model with open weights costs what it would cost at a host.
    ['local', 'qwen3-coder', 1],
    ['local', 'my-model.gguf', 5],
    ['local', 'constructor', 5],
    ['azure', 'production', 5],
  ] as const)('%s: %s is estimated at $%d per million tokens of output', (server, model, usd) => {
    expect(booked(server, model, MILLION_OUT)).toEqual(about(usd));
    expect(priceSource(readPrices(''), callOf(server, model), NOW)).toBe('unknown');
  });

  test.each([
    'gpt-oss-20b',
    'gpt-oss:20b',
    'openai/gpt-oss-120b',
    'deepseek-r1:8b',
    'deepseek/deepseek-r1',
    'devstral-small',
    'google/gemma-3',
    'kimi-k2.5',
    'qwen/qwen3-coder:free',
  ])('%s on a local server counts as an estimate, although a host has a price for it', (model) => {
    const { usd, isEstimate } = booked('local', model, MILLION_OUT);
    expect(isEstimate).toBe(true);
    expect(usd).toBeGreaterThan(0);
    expect(usd).toBeLessThanOrEqual(5);
  });

  test('an open model has a list price at the host that lists it', () => {
    expect(booked('openrouter', 'qwen/qwen3-coder', MILLION_OUT)).toEqual(exactly(1));
    expect(booked('litellm', 'bedrock/openai.gpt-oss-120b-1:0', MILLION_OUT)).toEqual(exactly(0.6));
    expect(booked('azure', 'gpt-oss-120b', MILLION_OUT).isEstimate).toBe(true);
  });
});

describe('what the provider reports', () => {
  test.each([
    ['azure', 'production', 'gpt-5.1-2025-11-13', exactly(10)],
    ['azure', 'gpt-5', 'gpt-5-mini-2025-08-07', exactly(2)],
    ['litellm', 'smart', 'claude-opus-5-5', exactly(20)],
    ['litellm', 'us.anthropic.claude-sonnet-5-5', 'claude-sonnet-5-5', exactly(11)],
    ['openrouter', 'qwen/qwen3-coder:free', 'qwen/qwen3-coder', exactly(0)],
    ['local', 'gpt-5.5', 'my-model.gguf', about(5)],
  ] as const)('%s: %s that is served as %s', (server, model, served, expected) => {
    expect(booked(server, model, { ...MILLION_OUT, served_model: served })).toEqual(expected);
  });

  test.each(['gpt-6.1-sol', 'unknown', 'mine'])(
    'a reported cost has priority over the price of %s',
    (model) => {
      const own = 'litellm: { mine: free }';
      expect(booked('litellm', model, { ...MILLION_OUT, reported_usd: 0.0079 }, own)).toEqual(
        exactly(0.0079),
      );
    },
  );
});

describe("the operator's prices", () => {
  const OWN = `
    anthropic:
      claude-opus-5-5: { input: 3, output: 16 }
    openai:
      '*': free
      Big: { input: 1, output: 7 }
      qwen3-coder: free
    litellm:
      fast: free
      '*': { input: 1, output: 2 }
  `;

  test.each([
    ['anthropic', 'claude-opus-5-5', 'configured', 16],
    ['anthropic', 'claude-opus-5-5-20261001[1m]', 'configured', 16],
    ['local', 'anthropic/claude-opus-5.5', 'configured', 16],
    ['openrouter', 'anthropic/claude-opus-5.5', 'listed', 20],
    ['anthropic', 'claude-fable-5-2', 'listed', 40],
    ['openai', 'gpt-6.1-terra', 'free', 0],
    ['openai', 'big-2026-01-01', 'configured', 7],
    ['local', 'BIG', 'configured', 7],
    ['local', 'big-2', 'unknown', 5],
    ['local', 'qwen3-coder', 'free', 0],
    ['local', 'qwen/qwen3-coder', 'unknown', 1],
    ['azure', 'gpt-6.1-sol', 'listed', 10],
    ['litellm', 'fast', 'free', 0],
    ['litellm', 'big', 'configured', 2],
  ] as const)('%s: %s is %s', (server, model, source, usd) => {
    expect(priceSource(readPrices(OWN), callOf(server, model), NOW)).toBe(source);
    expect(booked(server, model, MILLION_OUT, OWN).usd).toBe(usd);
  });

  test('an entry for the served model holds for its aliases', () => {
    const report = { ...MILLION_OUT, served_model: 'claude-opus-5-5' };
    expect(booked('local', 'smart', report, OWN)).toEqual(exactly(16));
  });

  test('cached tokens cost as much as input when the entry has no price for them', () => {
    const tokens = { input: 1_000, cache_read: 10_000, cache_write: 100, output: 10 };
    expect(booked('openai', 'big', { tokens }, OWN)).toEqual(exactly(0.01117));
  });
});
